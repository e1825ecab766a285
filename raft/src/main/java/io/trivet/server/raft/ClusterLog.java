package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.raft.level.LevelGate;
import io.trivet.server.raft.read.Reads;
import io.trivet.server.raft.storage.LogState;
import io.trivet.server.raft.storage.Stopwatch;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.WriteQueue;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The log as the running node provides it.
 *
 * @param applying runs while the store applies entries
 */
record ClusterLog(LevelGate gate, WriteQueue writes, Reads reads, ClusterClock clock, LogState log, Stopwatch applying)
        implements ReplicatedLog {

    @Override
    public CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        return gate.pass(
                write.level(),
                deadline,
                () -> timed(thread, () -> writes.propose(write, outcomeBytes, deadline, thread)));
    }

    @Override
    public CompletableFuture<Outcome> renew(
            Write write, Deadline deadline, BooleanSupplier mayBeAlive, Executor thread) {
        return timed(thread, () -> writes.renew(write, deadline, mayBeAlive, thread));
    }

    /** Appends the writes of another member's message; see {@link WriteQueue#proposeForwarded}. */
    CompletableFuture<List<Outcome>> proposeForwarded(List<Write> forwarded, Deadline deadline) {
        int needed = forwarded.stream().mapToInt(Write::level).max().orElse(Level.FLOOR);
        return gate.pass(needed, deadline, () -> writes.proposeForwarded(forwarded, deadline));
    }

    /**
     * Records in a timed request what its write has waited for. On the leader that is the store while it applies
     * entries, the disk while the log is writing, and otherwise the other members.
     */
    private CompletableFuture<Outcome> timed(Executor thread, Supplier<CompletableFuture<Outcome>> write) {
        if (!(thread instanceof TimedRequest request) || !isLeader()) {
            return TimedRequest.timed(thread, Wait.LEADER, write);
        }
        long writing = log.writingNanos();
        long applied = applying.totalNanos();
        LongConsumer explain = nanos -> {
            long store = Math.clamp(applying.totalNanos() - applied, 0, nanos);
            long disk = Math.clamp(log.writingNanos() - writing, 0, nanos - store);
            request.waited(Wait.STORE, store);
            request.waited(Wait.DISK, disk);
            request.waited(Wait.MAJORITY, nanos - store - disk);
        };
        return request.timed(explain, write);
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
    public @Nullable Duration timeWithoutContact() {
        return reads.timeWithoutContact();
    }

    @Override
    public long clusterMillis() {
        return clock.millis();
    }

    @Override
    public boolean isLeader() {
        return writes.isLeader();
    }
}
