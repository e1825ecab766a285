package io.trivet.server.http.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.CampaignRequest;
import io.trivet.etcd.CampaignResponse;
import io.trivet.etcd.LeaderKey;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaderResponse;
import io.trivet.etcd.ProclaimRequest;
import io.trivet.etcd.ResignRequest;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.etcd.KeyQueue.QueueEntry;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ListService.Selected;
import io.trivet.server.service.watch.WatchService;
import io.trivet.statemachine.list.ListResult.Found;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code v3electionpb.Election}: the first client in a {@link KeyQueue} is the leader. */
final class ElectionCalls {
    private final KeyQueue queue;
    private final WatchService watches;
    private final ResponseHeaders headers;
    private final Duration leaderTimeout;

    /** @param leaderTimeout how long an observer that requires a leader waits for one */
    ElectionCalls(KeyQueue queue, WatchService watches, ResponseHeaders headers, Duration leaderTimeout) {
        this.leaderTimeout = leaderTimeout;
        this.queue = queue;
        this.watches = watches;
        this.headers = headers;
    }

    void addTo(EtcdMethods methods, Limits limits) {
        int key = EtcdApi.rangeBytes(limits);
        EtcdService election = new EtcdService("v3electionpb.Election", "/v3/election/", Rule.IN_HANDLER, key);
        EtcdService withValue = election.withMaxBytes(key + limits.maxValueBytes());
        methods.add(withValue.write("Campaign", "campaign"), CampaignRequest.getDefaultInstance(), this::campaign);
        methods.add(withValue.write("Proclaim", "proclaim"), ProclaimRequest.getDefaultInstance(), this::proclaim);
        methods.add(election.read("Leader", "leader"), LeaderRequest.getDefaultInstance(), this::leader);
        methods.addStream(
                election.read("Observe", "observe"),
                LeaderRequest.getDefaultInstance(),
                (request, stream) -> new ObserveCall(request, this, watches, stream, leaderTimeout));
        methods.add(election.write("Resign", "resign"), ResignRequest.getDefaultInstance(), this::resign);
    }

    private CompletableFuture<CampaignResponse> campaign(Request request, CampaignRequest message) {
        ByteString name = message.getName(); // a waiter does not keep the message, with its value
        request.countRanges(name.size());
        return queue.awaitTurn(request, name, message.getLease(), KeyValues.value(request, message.getValue()))
                .thenApply(entry -> CampaignResponse.newBuilder()
                        .setHeader(headers.at(entry.revision()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(name)
                                .setKey(UnsafeByteOperations.unsafeWrap(entry.key()))
                                .setRev(entry.createRevision())
                                .setLease(entry.lease()))
                        .build());
    }

    private static QueueEntry entry(Request request, boolean isGiven, LeaderKey leader) {
        if (!isGiven) {
            throw EtcdErrors.NO_LEADER_KEY.exception();
        }
        byte[] key = KeyValues.key(request, leader.getKey());
        return new QueueEntry(leader.getName().toByteArray(), key, leader.getRev(), leader.getLease(), 0);
    }

    private CompletableFuture<Message> proclaim(Request request, ProclaimRequest message) {
        QueueEntry entry = entry(request, message.hasLeader(), message.getLeader());
        return queue.change(request, entry, KeyValues.value(request, message.getValue()))
                .thenApply(change -> {
                    if (!change.succeeded()) {
                        throw EtcdErrors.NOT_ELECTED.exception();
                    }
                    return headers.aloneAt(change.revision());
                });
    }

    private CompletableFuture<Message> resign(Request request, ResignRequest message) {
        QueueEntry entry = entry(request, message.hasLeader(), message.getLeader());
        return queue.leave(request, entry).thenApply(change -> headers.aloneAt(change.revision()));
    }

    private CompletableFuture<LeaderResponse> leader(Request request, LeaderRequest message) {
        return current(request, message.getName()).thenApply(leader -> {
            if (leader == null) {
                throw EtcdErrors.NOBODY_ELECTED.exception();
            }
            return leader;
        });
    }

    /** The elected leader; null when there is none. */
    CompletableFuture<@Nullable LeaderResponse> current(Request request, ByteString name) {
        return queue.first(request, name).thenApply(this::leader);
    }

    private @Nullable LeaderResponse leader(Selected found) {
        if (found.items().isEmpty()) {
            return null;
        }
        Found first = found.items().get(0);
        return LeaderResponse.newBuilder()
                .setHeader(headers.at(found.newest()))
                .setKv(KeyValues.of(first.key(), first.fields()))
                .build();
    }
}
