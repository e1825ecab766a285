package io.trivet.server.http.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.LeaseRevokeRequest;
import io.trivet.etcd.LeaseRevokeResponse;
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
import io.trivet.server.http.message.ErrorAnswers;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.KeyValueService;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.LeaseService.LeaseKeys;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@code etcdserverpb.Lease}. */
final class LeaseCalls {

    /** The minimum TTL. etcd grants no shorter leases, as they would not outlast an election. */
    private static final long MIN_SECONDS = 2;

    private static final long MAX_SECONDS = 9_000_000_000L;

    private final KeyValueService keys;
    private final LeaseService leases;
    private final StreamAccess access;
    private final EtcdWrites writes;
    private final AnswerHeaders headers;

    LeaseCalls(Services services, EtcdWrites writes, AnswerHeaders headers) {
        this.keys = services.keys();
        this.leases = services.leases();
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
                    return new KeepAliveCall(stream, message -> renew(lasting, message));
                });
        methods.add(
                lease.read("LeaseTimeToLive", "lease/timetolive", "kv/lease/timetolive"),
                LeaseTimeToLiveRequest.getDefaultInstance(),
                this::timeToLive);
        methods.add(
                lease.with(Rule.READ_ALL).read("LeaseLeases", "lease/leases", "kv/lease/leases"),
                LeaseLeasesRequest.getDefaultInstance(),
                this::leases);
    }

    CompletableFuture<LeaseGrantResponse> grant(Request request, LeaseGrantRequest asked) {
        if (asked.getTTL() > MAX_SECONDS) {
            throw EtcdErrors.TTL_TOO_LARGE.exception();
        }
        if (asked.getID() < 0) {
            throw EtcdErrors.NEGATIVE_LEASE.exception();
        }
        long seconds = Math.max(MIN_SECONDS, asked.getTTL());
        return writes.write(request, grant(asked.getID(), seconds)).thenApply(outcome -> {
            Outcome.Leased leased = (Outcome.Leased) outcome;
            return LeaseGrantResponse.newBuilder()
                    .setHeader(headers.at(leased.revision()))
                    .setID(leased.lease())
                    .setTTL(seconds)
                    .build();
        });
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

    CompletableFuture<LeaseRevokeResponse> revoke(Request request, LeaseRevokeRequest asked) {
        return writes.write(request, new Command.EndLease(existing(asked.getID())))
                .thenApply(outcome -> LeaseRevokeResponse.newBuilder()
                        .setHeader(headers.at(outcome.revision()))
                        .build());
    }

    /**
     * Renews a lease. If it has expired or was revoked, the response has no TTL: that is how clients learn of it. A
     * lease that the client may not renew gets the same response, because a failure would stop the renewals of all
     * other leases on the stream.
     */
    private CompletableFuture<LeaseKeepAliveResponse> renew(Request request, LeaseKeepAliveRequest asked) {
        return CompletableFuture.completedFuture(asked.getID())
                .thenApply(LeaseCalls::existing)
                .thenCompose(id -> access.decide(request, now -> writes.write(now, new Command.RenewLease(id))))
                .thenApply(outcome -> renewed((Outcome.Leased) outcome))
                .exceptionallyCompose(failure -> isOfLeaseAlone(failure)
                        ? CompletableFuture.completedFuture(LeaseKeepAliveResponse.newBuilder()
                                .setHeader(headers.at(leases.revision()))
                                .setID(asked.getID())
                                .build())
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isOfLeaseAlone(Throwable failure) {
        return ErrorAnswers.is(Failure.Forbidden.class, failure)
                || EtcdErrors.status(failure, true).equals(EtcdErrors.LEASE_NOT_FOUND);
    }

    private LeaseKeepAliveResponse renewed(Outcome.Leased leased) {
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(headers.at(leased.revision()))
                .setID(leased.lease())
                .setTTL(seconds(leased.expiry().ttlMillis()))
                .build();
    }

    CompletableFuture<LeaseTimeToLiveResponse> timeToLive(Request request, LeaseTimeToLiveRequest asked) {
        return writes.requireReadOfLease(request, asked.getID())
                .thenCompose(allowed -> asked.getKeys()
                        ? leases.whole(asked.getID(), request.timeout(), request.executor())
                        : leases.lease(asked.getID(), request.timeout(), request.executor()))
                .thenApply(found -> timeToLive(asked, found));
    }

    private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest asked, @Nullable LeaseKeys found) {
        LeaseTimeToLiveResponse.Builder answer = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(headers.at(leases.revision()))
                .setID(asked.getID());
        if (found == null) {
            return answer.setTTL(-1).build();
        }
        Lease lease = found.lease();
        answer.setTTL(seconds(lease.expiry().left(keys.clusterMillis())))
                .setGrantedTTL(seconds(lease.expiry().ttlMillis()));
        if (asked.getKeys()) {
            found.keys().forEach(key -> answer.addKeys(UnsafeByteOperations.unsafeWrap(key)));
        }
        return answer.build();
    }

    private static long seconds(long millis) {
        return TimeUnit.MILLISECONDS.toSeconds(millis);
    }

    CompletableFuture<LeaseLeasesResponse> leases(Request request, LeaseLeasesRequest asked) {
        return LeaderNeed.freshIfPossible(
                        request, consistency -> leases.ids(request.readOptions(consistency, 0), request.executor()))
                .thenApply(this::listed);
    }

    private LeaseLeasesResponse listed(List<Long> ids) {
        LeaseLeasesResponse.Builder answer = LeaseLeasesResponse.newBuilder().setHeader(headers.at(leases.revision()));
        ids.forEach(id -> answer.addLeases(LeaseStatus.newBuilder().setID(id)));
        return answer.build();
    }
}
