package io.trivet.server.raft.write;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.Task;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.storage.WriteMetrics;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/**
 * Appends writes to the log of this node, which must be the leader; otherwise JRaft refuses them. Group commit:
 * writes that arrive while an entry is being replicated share the next one. Never blocks: when JRaft's queue is full,
 * it refuses the entry.
 */
final class LocalProposer {
    private final Scheduler scheduler;
    private final Node node;
    private final Clock clock;
    private final ClusterClock time;
    private final IntSupplier level;
    private final WriteMetrics metrics;
    private final WriteBatcher batcher;

    /** @param level the cluster's, by which entries have their format */
    LocalProposer(
            Scheduler scheduler,
            Node node,
            Clock clock,
            ClusterClock time,
            IntSupplier level,
            WriteBatcher.Timer timer,
            SpaceGate space,
            WriteMetrics metrics) {
        this.scheduler = scheduler;
        this.node = node;
        this.clock = clock;
        this.time = time;
        this.level = level;
        this.metrics = metrics;
        // One entry in flight: with two, fewer writes would share the cost of each.
        this.batcher = new WriteBatcher(
                scheduler, 1, timer, (writes, deadline) -> space.append(writes, this::append), metrics::gathered);
    }

    /**
     * Proposes writes in one entry, with this node's clocks. Completes on a JRaft thread with their outcomes, or fails
     * with {@link Failure.Unavailable} or {@link Failure.Unknown}. It completes when the writes are applied
     * or this node stops leading, whatever the deadline.
     *
     * @param writes one, or several that may share an entry
     * @param thread as in {@link WriteBatcher#add}
     */
    public CompletableFuture<List<Outcome>> propose(List<Write> writes, Deadline deadline, Executor thread) {
        if (needTime(writes) && !time.isLeading()) {
            return CompletableFuture.failedFuture(FailureException.noLeader("this node does not lead yet"));
        }
        return batcher.add(writes, deadline, thread);
    }

    private static boolean needTime(List<Write> writes) {
        return writes.stream().anyMatch(write -> write.level() >= Level.EXPIRY);
    }

    /**
     * The cluster's time, 0 for none. A write with an idempotency key does not wait until a new leader knows it: the last one in the log
     * is good enough to tell whether a day has passed.
     */
    private long timeOf(List<Write> writes) {
        boolean isUseful = time.isLeading() && writes.stream().anyMatch(write -> write.idempotencyKey() != null);
        return isUseful || needTime(writes) ? time.millis() : 0;
    }

    private CompletableFuture<List<Outcome>> append(List<Write> writes) {
        metrics.proposing(writes.size());
        PendingProposal pending = new PendingProposal(scheduler.nanoTime());
        byte[] entry = ProposalCodec.encode(
                new Proposal(Math.max(0, clock.millis()), timeOf(writes), writes), level.getAsInt());
        try {
            node.apply(new Task(ByteBuffer.wrap(entry), pending));
        } catch (IllegalStateException e) {
            pending.future().completeExceptionally(FailureException.stopping());
        }
        return pending.future();
    }
}
