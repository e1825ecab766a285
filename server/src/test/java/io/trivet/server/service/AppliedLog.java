package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Has every write committed and applied at once, and notes those that were proposed. */
public class AppliedLog implements ReplicatedLog {
    final List<Command> proposed = new ArrayList<>();
    boolean leader = true;

    /** Whether writes get lost, and are never answered. */
    boolean losesWrites;

    long term = 1;
    long now;

    private final Store store;

    public AppliedLog(Store store) {
        this.store = store;
    }

    /** Access to this log and its store, with room for all results. */
    public StoreAccess access(Scheduler scheduler, int maxReads) {
        return access(scheduler, maxReads, (message, cause) -> {});
    }

    public StoreAccess access(Scheduler scheduler, int maxReads, FatalErrorHandler fatal) {
        MemoryBudget budget = MemoryBudget.ofHeap(512 << 20);
        return new StoreAccess(
                scheduler,
                this,
                store,
                Runnable::run,
                maxReads,
                new NodeMemory(scheduler, budget),
                fatal,
                new Metrics());
    }

    public Outcome apply(List<Command> commands) {
        return applyWrites(commands.stream().map(Write::new).toList());
    }

    Outcome applyWrites(List<Write> writes) {
        ByteBuffer data = ByteBuffer.wrap(ProposalCodec.encode(new Proposal(0, now, writes), store.level()));
        Entry entry = new Entry(store.appliedIndex() + 1, term, data);
        return store.apply(List.of(entry)).get(0).get(0);
    }

    @Override
    public CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        proposed.add(write.command());
        return losesWrites ? new CompletableFuture<>() : CompletableFuture.completedFuture(applyWrites(List.of(write)));
    }

    @Override
    public CompletableFuture<Outcome> renew(Write write, Deadline deadline, BooleanSupplier canLive, Executor thread) {
        return propose(write, 0, deadline, thread);
    }

    @Override
    public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
        throw new AssertionError("nothing is read");
    }

    @Override
    public CompletableFuture<Void> revisionReached(long revision, Deadline deadline) {
        throw new AssertionError("nothing is read");
    }

    @Override
    public CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread) {
        throw new AssertionError("nothing is read");
    }

    @Override
    public @Nullable Duration staleness() {
        return null;
    }

    @Override
    public long clusterMillis() {
        return now;
    }

    @Override
    public boolean isLeader() {
        return leader;
    }
}
