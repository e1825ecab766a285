package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.status.RaftContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Carries reports over the connections between members. */
final class PeerReports implements MemberReports {

    private static final Question<byte[]> REPORT = new Question<>(PeerRequest.Kind.METRICS, body -> body);

    private final RaftContext context;
    private volatile Supplier<CompletableFuture<byte[]>> own =
            () -> CompletableFuture.failedFuture(FailureException.unavailable(Cause.STARTING, "the node is starting"));

    PeerReports(RaftContext context) {
        this.context = context;
    }

    @Override
    public CompletableFuture<ClusterStatus> status() {
        return context.ask();
    }

    @Override
    public CompletableFuture<byte[]> ask(Member member, Deadline deadline) {
        return context.transport().ask(member.raft(), REPORT, deadline);
    }

    @Override
    public void respondWith(Supplier<CompletableFuture<byte[]>> report) {
        own = report;
    }

    CompletableFuture<PeerResponse> respond() {
        return own.get().thenApply(PeerResponse::ok);
    }
}
