package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.DefragmentRequest;
import io.trivet.etcd.HashKVRequest;
import io.trivet.etcd.HealthCheckRequest;
import io.trivet.etcd.LeaseLeasesRequest;
import io.trivet.etcd.MemberListRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.SnapshotRequest;
import io.trivet.etcd.StatusRequest;
import io.trivet.etcd.TxnRequest;
import io.trivet.server.failure.Failure;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ReadOptions.Consistency;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Which of etcd's calls need a leader. A node without a quorum serves the others, as etcd 3.6 does. Stateless. */
public final class LeaderNeed {
    private LeaderNeed() {}

    /** Whether the client would rather get an error than a response from a node without a leader. */
    public static boolean isRequested(Request request) {
        return "true".equals(request.header("hasleader")) || "true".equals(request.header("Grpc-Metadata-hasleader"));
    }

    /**
     * Whether a call needs a leader by its nature. etcd needs one for a login too. Trivet does not, so that watches can
     * be reopened during an election.
     */
    static boolean isImplied(Message message) {
        return !((message instanceof RangeRequest range && range.getSerializable())
                || (message instanceof TxnRequest transaction && isSerializable(transaction))
                || (message instanceof MemberListRequest members && !members.getLinearizable())
                || message instanceof AuthenticateRequest
                || message instanceof LeaseLeasesRequest
                || message instanceof StatusRequest
                || message instanceof SnapshotRequest
                || message instanceof HashKVRequest
                || message instanceof DefragmentRequest
                || message instanceof HealthCheckRequest);
    }

    /**
     * Runs a read that etcd serves from the member's own state. It is linearizable here, unless this node has no
     * leader.
     */
    public static <T> CompletableFuture<T> freshIfPossible(
            Request request, Function<Consistency, CompletableFuture<T>> read) {
        return read.apply(request.isLeaderless() ? Consistency.STALE : Consistency.LINEARIZABLE)
                .exceptionallyComposeAsync(
                        failure -> Failure.causeOf(failure) == Failure.Cause.NO_LEADER
                                ? read.apply(Consistency.STALE)
                                : CompletableFuture.failedFuture(failure),
                        request.executor());
    }

    /** Whether all operations are serializable ranges. Unlike in etcd, comparisons alone are not: their client has not asked for stale data. */
    public static boolean isSerializable(TxnRequest transaction) {
        if (transaction.getSuccessCount() + transaction.getFailureCount() == 0) {
            return transaction.getCompareCount() == 0;
        }
        return Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                .map(RequestOp::getRequestRange)
                .allMatch(RangeRequest::getSerializable);
    }
}
