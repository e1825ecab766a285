package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.trivet.etcd.CampaignRequest;
import io.trivet.etcd.CampaignResponse;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaderResponse;
import io.trivet.etcd.LockRequest;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.ResignRequest;
import io.trivet.etcd.ResignResponse;
import io.trivet.etcd.UnlockRequest;
import io.trivet.etcd.UnlockResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.WatchClient.Event;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls of etcd's clients that wait, while the cluster has no majority for longer than the watches of {@code /v1/watch} bear. */
@Tag("release:etcd")
class EtcdPatienceTest {
    private static final String LOCK = "/v3lockpb.Lock/Lock";
    private static final String UNLOCK = "/v3lockpb.Lock/Unlock";
    private static final String CAMPAIGN = "/v3electionpb.Election/Campaign";
    private static final String RESIGN = "/v3electionpb.Election/Resign";
    private static final String OBSERVE = "/v3electionpb.Election/Observe";
    private static final ByteString NAME = ByteString.copyFromUtf8("name");

    @TempDir
    private Path folder;

    @Test
    void when_theMajorityIsLostForAWhile_then_whoWaitsGoesOn() throws Exception {
        try (TestCluster cluster = new TestCluster(folder);
                RawGrpc waiting = new RawGrpc(cluster.port(0));
                RawGrpc observing = new RawGrpc(cluster.port(0));
                RawGrpc holder = new RawGrpc(cluster.port(0))) {
            LockRequest lock = LockRequest.newBuilder().setName(NAME).build();
            ByteString held = holder.call(LOCK, lock, LockResponse.parser()).getKey();
            CampaignRequest campaign = CampaignRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8("election"))
                    .build();
            CampaignResponse leader = holder.call(CAMPAIGN, campaign, CampaignResponse.parser());
            int nextLock = waiting.request(LOCK, lock);
            int nextLeader = waiting.request(CAMPAIGN, campaign);
            int observe = observing.request(
                    OBSERVE,
                    LeaderRequest.newBuilder().setName(campaign.getName()).build());
            assertEquals(
                    leader.getLeader().getRev(),
                    observing.next(observe).as(LeaderResponse.parser()).getKv().getCreateRevision());
            int watch = waiting.begin(RawGrpc.WATCH);
            waiting.send(
                    watch,
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(NAME))
                            .build());
            waiting.next(watch).as(WatchResponse.parser());

            try (WatchClient impatient = new WatchClient(cluster.port(0), "key=name")) {
                impatient.next();
                cluster.stop(1);
                cluster.stop(2);
                for (Event event = impatient.next(); event != null; event = impatient.next()) {
                    // it ends once the node has heard of no leader for ten seconds
                }
            }
            cluster.restart(1, List.of());

            holder.put(PutRequest.newBuilder().setKey(NAME).build());
            assertEquals(
                    NAME,
                    waiting.next(watch)
                            .as(WatchResponse.parser())
                            .getEvents(0)
                            .getKv()
                            .getKey());
            holder.call(UNLOCK, UnlockRequest.newBuilder().setKey(held).build(), UnlockResponse.parser());
            waiting.next(nextLock).as(LockResponse.parser());
            holder.call(
                    RESIGN,
                    ResignRequest.newBuilder().setLeader(leader.getLeader()).build(),
                    ResignResponse.parser());
            CampaignResponse next = waiting.next(nextLeader).as(CampaignResponse.parser());
            assertEquals(
                    next.getLeader().getRev(),
                    observing.next(observe).as(LeaderResponse.parser()).getKv().getCreateRevision());
        }
    }
}
