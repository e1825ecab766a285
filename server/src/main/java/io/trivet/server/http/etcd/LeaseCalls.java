package io.trivet.server.http.etcd;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.LeaseRevokeRequest;
import io.trivet.etcd.LeaseStatus;
import io.trivet.etcd.LeaseTimeToLiveRequest;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.server.failure.Failure;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.access.StreamAccess;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.LeaderNeed;
import io.trivet.server.http.etcd.rpc.PagedMessage;
import io.trivet.server.http.etcd.rpc.PendingMemory;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.LeaseView;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.expiry.Lease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code etcdserverpb.Lease}. */
final class LeaseCalls {

    /** The minimum TTL. etcd grants no shorter leases, as they would not outlast an election. */
    private static final long MIN_SECONDS = 2;

    private static final long MAX_SECONDS = 9_000_000_000L;

    private final StoreAccess store;
    private final LeaseService leases;
    private final Executor parts;
    private final StreamAccess access;
    private final EtcdWrites writes;
    private final ResponseHeaders headers;

    LeaseCalls(Services services, EtcdWrites writes, ResponseHeaders headers) {
        this.store = services.access();
        this.leases = services.leases();
        this.parts = services.lists().parts();
        this.access = new StreamAccess(services);
        this.writes = writes;
        this.headers = headers;
    }

    void addTo(EtcdMethods methods) {
        EtcdService lease = new EtcdService("etcdserverpb.Lease", "/v3/", Rule.IN_HANDLER, EtcdApi.REST);
        methods.add(lease.write("LeaseGrant", "lease/grant"), LeaseGrantRequest.getDefaultInstance(), this::grant);
        methods.add(
                lease.write("LeaseRevoke", "lease/revoke", "kv/lease/revoke"),
                LeaseRevokeRequest.getDefaultInstance(),
                this::revoke);
        methods.addStream(
                lease.write("LeaseKeepAlive", "lease/keepalive"),
                LeaseKeepAliveRequest.getDefaultInstance(),
                (request, stream) -> {
                    Request lasting =
                            request.withAuthorization(request.authorization().lasting());
                    PendingMemory memory = PendingMemory.ofRenewals(request.lastingMemory());
                    return new KeepAliveCall(stream, memory, message -> renew(lasting, message));
                });
        methods.addPaged(
                lease.read("LeaseTimeToLive", "lease/timetolive", "kv/lease/timetolive"),
                LeaseTimeToLiveRequest.getDefaultInstance(),
                this::timeToLive);
        methods.addPaged(
                lease.with(Rule.READ_ALL).read("LeaseLeases", "lease/leases", "kv/lease/leases"),
                LeaseLeasesRequest.getDefaultInstance(),
                this::leases);
    }

    CompletableFuture<LeaseGrantResponse> grant(Request request, LeaseGrantRequest message) {
        if (message.getTTL() > MAX_SECONDS) {
            throw EtcdErrors.TTL_TOO_LARGE.exception();
        }
        if (message.getID() < 0) {
            throw EtcdErrors.NEGATIVE_LEASE.exception();
        }
        long seconds = Math.max(MIN_SECONDS, message.getTTL());
        return LeasePromise.of(grant(message.getID(), seconds), command -> writes.write(request, command), store)
                .thenApply(promise -> LeaseGrantResponse.newBuilder()
                        .setHeader(headers.at(promise.leased().revision()))
                        .setID(promise.leased().lease())
                        .setTTL(promise.seconds())
                        .build());
    }

    /** Checks the id of a lease that a client names: there are no negative ones. */
    static long existing(long id) {
        if (id < 0) {
            throw EtcdErrors.LEASE_NOT_FOUND.exception();
        }
        return id;
    }

    /** @param id the ID that the client has chosen; 0 lets the store choose */
    static Command grant(long id, long seconds) {
        return new Command.GrantLease(id, TimeUnit.SECONDS.toMillis(seconds), seconds + "s");
    }

    CompletableFuture<Message> revoke(Request request, LeaseRevokeRequest message) {
        return writes.write(request, new Command.RevokeLease(existing(message.getID())))
                .thenApply(outcome -> headers.aloneAt(outcome.revision()));
    }

    /**
     * Renews a lease. If it has expired or was revoked, the response has no TTL: that is how clients learn of it. A
     * lease that the client may not renew gets the same response, because a failure would stop the renewals of all
     * other leases on the stream. The response is built when it is sent, as the TTL runs while it waits for earlier ones.
     */
    private CompletableFuture<Supplier<Message>> renew(Request request, LeaseKeepAliveRequest message) {
        return CompletableFuture.completedFuture(message.getID())
                .thenApply(LeaseCalls::existing)
                .thenCompose(id -> LeasePromise.of(
                        new Command.RenewLease(id),
                        command -> access.decide(request, now -> writes.write(now, command)),
                        store))
                .<Supplier<Message>>thenApply(promise -> () -> renewed(promise))
                .exceptionallyCompose(failure -> affectsOnlyThisLease(failure)
                        ? CompletableFuture.completedFuture(() -> LeaseKeepAliveResponse.newBuilder()
                                .setHeader(headers.at(leases.revision()))
                                .setID(message.getID())
                                .build())
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean affectsOnlyThisLease(Throwable failure) {
        return ErrorResponses.is(Failure.Forbidden.class, failure)
                || EtcdErrors.status(failure, true).equals(EtcdErrors.LEASE_NOT_FOUND);
    }

    private LeaseKeepAliveResponse renewed(LeasePromise promise) {
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(headers.at(promise.leased().revision()))
                .setID(promise.leased().lease())
                .setTTL(promise.seconds())
                .build();
    }

    private CompletableFuture<PagedMessage> timeToLive(Request request, LeaseTimeToLiveRequest message) {
        long id = message.getID();
        ReadOptions options = request.linearizable();
        return writes.requireReadOfLease(request, id)
                .thenCompose(allowed -> leases.read(options, request.executor(), view -> {
                    requireNoMigration(request);
                    Iterable<List<byte[]>> keys = message.getKeys() ? view.keys(id) : List.of();
                    return PagedMessage.of(
                            timeToLive(id, view.lease(id)),
                            LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER,
                            Iterables.transform(keys, page -> Lists.transform(page, UnsafeByteOperations::unsafeWrap)),
                            parts,
                            view::close);
                }));
    }

    /** etcd's calls for leases cannot ask for stale data. So only the migration itself may read the leases that it has copied. */
    private void requireNoMigration(Request request) {
        if (request.header(EtcdApi.MIGRATOR) == null) {
            store.requireNoMigration(Consistency.LINEARIZABLE);
        }
    }

    private LeaseTimeToLiveResponse timeToLive(long id, @Nullable Lease lease) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(headers.at(leases.revision()))
                .setID(id);
        if (lease == null) {
            return response.setTTL(-1).build();
        }
        return response.setTTL(seconds(lease.expiry().left(store.clusterMillis())))
                .setGrantedTTL(seconds(lease.expiry().ttlMillis()))
                .build();
    }

    private static long seconds(long millis) {
        return TimeUnit.MILLISECONDS.toSeconds(millis);
    }

    private CompletableFuture<PagedMessage> leases(Request request, LeaseLeasesRequest message) {
        return LeaderNeed.freshIfPossible(
                request,
                consistency -> leases.read(request.readOptions(consistency, 0), request.executor(), view -> {
                    requireNoMigration(request);
                    return listed(view);
                }));
    }

    private PagedMessage listed(LeaseView view) {
        return PagedMessage.of(
                LeaseLeasesResponse.newBuilder()
                        .setHeader(headers.at(leases.revision()))
                        .build(),
                LeaseLeasesResponse.LEASES_FIELD_NUMBER,
                Iterables.transform(view.leases(), page -> Lists.transform(page, LeaseCalls::status)),
                parts,
                view::close);
    }

    private static LeaseStatus status(Lease lease) {
        return LeaseStatus.newBuilder().setID(lease.id()).build();
    }
}
