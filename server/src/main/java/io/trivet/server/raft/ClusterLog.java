package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.raft.read.Reads;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.Writes;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The log as the running node provides it. */
record ClusterLog(Writes writes, Reads reads, ClusterClock clock) implements ReplicatedLog {
    @Override
    public CompletableFuture<Outcome> propose(Write write, Deadline deadline, Executor thread) {
        return writes.propose(write, deadline, thread);
    }

    @Override
    public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
        return reads.readBarrier(deadline, thread);
    }

    @Override
    public CompletableFuture<Void> revisionReached(long revision, Deadline deadline) {
        return reads.revisionReached(revision, deadline);
    }

    @Override
    public CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread) {
        return reads.loggedRevision(deadline, thread);
    }

    @Override
    public @Nullable Duration staleness() {
        return reads.staleness();
    }

    @Override
    public long timeMillis() {
        return clock.millis();
    }

    @Override
    public boolean isLeader() {
        return writes.isLeader();
    }
}
