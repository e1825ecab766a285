package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.Internals;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.snapshot.Snapshots;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.storage.Stopwatch;
import io.trivet.server.raft.storage.WriteMetrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's state machine: applies committed entries to the store in batches, counts them, and delegates everything else.
 * An entry reaches the store only after this node's log has synced it, so the store never has an entry that the log
 * could still lose.
 *
 * <p>All methods run on JRaft's apply thread, one at a time and in log order. After any of them fails nothing more is
 * applied and the process exits: JRaft would only log what they throw.
 */
public final class LogApplier extends StateMachineAdapter {
    /** Limits the memory of a replay. What a leader commits at once stays below this limit. */
    private static final int MAX_BATCH_ENTRIES = 512;

    private static final int MAX_BATCH_BYTES = 8 << 20;

    /** Waits until this node's log has synced an entry; see {@link io.trivet.server.raft.storage.JRaftLogStorage#awaitSynced}. */
    @FunctionalInterface
    public interface Synced {
        void await(long index, long term);
    }

    private final Scheduler scheduler;
    private final Synced synced;
    private final Stopwatch applying;
    private final Store store;
    private final Snapshots snapshots;
    private final Leadership leadership;
    private final LongConsumer advanced;
    private final Runnable applied;
    private final FatalErrorHandler fatal;
    private final WriteMetrics metrics;
    private volatile boolean halted;

    /**
     * @param advanced receives the index of an entry within which the store has advanced
     * @param applied runs after each batch
     */
    public LogApplier(
            Scheduler scheduler,
            Synced synced,
            Stopwatch applying,
            Store store,
            Snapshots snapshots,
            Leadership leadership,
            LongConsumer advanced,
            Runnable applied,
            FatalErrorHandler fatal,
            WriteMetrics metrics) {
        this.scheduler = scheduler;
        this.synced = synced;
        this.applying = applying;
        this.store = store;
        this.snapshots = snapshots;
        this.leadership = leadership;
        this.advanced = advanced;
        this.applied = applied;
        this.fatal = fatal;
        this.metrics = metrics;
    }

    /** Whether this replica has failed; then nothing may be read from its store any more. */
    public boolean isHalted() {
        return halted;
    }

    @Override
    public void onApply(Iterator committed) {
        long applied = store.appliedIndex();
        if (committed.getIndex() <= applied) { // after a start
            orHalt(() -> onConfigurationCommitted(
                    Internals.skipApplied(committed, applied).getConf()));
        }
        while (committed.hasNext() && !halted) {
            applyBatch(committed);
        }
    }

    private void applyBatch(Iterator committed) {
        List<Entry> entries = new ArrayList<>();
        List<@Nullable PendingProposal> proposals = new ArrayList<>();
        int bytes = 0;
        while (committed.hasNext() && entries.size() < MAX_BATCH_ENTRIES && bytes < MAX_BATCH_BYTES) {
            if (committed.getIndex() > store.appliedIndex()) { // JRaft may commit an applied entry again
                entries.add(new Entry(committed.getIndex(), committed.getTerm(), committed.getData()));
                proposals.add((PendingProposal) committed.done());
                bytes += committed.getData().remaining();
            }
            committed.next();
        }
        try {
            if (!entries.isEmpty()) {
                Entry last = entries.get(entries.size() - 1);
                synced.await(last.index(), last.term());
            }
            long begun = scheduler.nanoTime();
            applying.start();
            List<List<Outcome>> outcomes = store.apply(entries, entry -> proposals.get(entry) != null, this::advanced);
            count(entries, proposals, begun, scheduler.nanoTime());
            complete(proposals, outcomes);
            applied.run();
        } catch (RuntimeException | Error e) {
            halt(committed, proposals, e);
        } finally {
            applying.stop();
        }
    }

    private void advanced(long index) {
        applying.start();
        advanced.accept(index);
    }

    private void count(List<Entry> entries, List<@Nullable PendingProposal> proposals, long begun, long finished) {
        if (!entries.isEmpty()) {
            metrics.applied(entries.size(), finished - begun);
        }
        for (int i = 0; i < entries.size(); i++) {
            PendingProposal proposal = proposals.get(i);
            if (proposal != null) {
                metrics.written(entries.get(i).index(), proposal.proposedAt(), begun, finished);
            }
        }
    }

    private static void complete(List<@Nullable PendingProposal> proposals, List<List<Outcome>> outcomes) {
        for (int i = 0; i < outcomes.size(); i++) {
            PendingProposal proposal = proposals.get(i);
            if (proposal != null) {
                proposal.applied(outcomes.get(i));
            }
        }
    }

    /**
     * Rolls back the whole batch. Otherwise JRaft would count it as applied, and release reads that wait for it. The
     * current entry, if there is one, counts as the first of those rolled back.
     */
    private void halt(Iterator committed, List<@Nullable PendingProposal> proposals, Throwable failure) {
        halted = true;
        fatal.halt("the store cannot apply committed entries: " + failure.getMessage(), failure);
        long rolledBack = (long) proposals.size() + (committed.hasNext() ? 1 : 0);
        committed.setErrorAndRollback(
                Math.max(1, rolledBack), new Status(RaftError.ESTATEMACHINE, "%s", failure.getMessage()));
        for (PendingProposal proposal : proposals) {
            if (proposal != null) {
                proposal.lost("this node failed while it applied the write");
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        snapshots.save(writer, done);
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return snapshots.load(reader) && orHalt(applied);
    }

    @Override
    public void onConfigurationCommitted(Configuration committed) {
        orHalt(() -> leadership.votersCommitted(PeerIds.addresses(committed.listPeers())));
    }

    @Override
    public void onLeaderStart(long term) {
        orHalt(() -> leadership.started(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        orHalt(() -> leadership.stopped(end(status), reason(status)));
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        orHalt(() -> leadership.following(PeerIds.orNull(context.getLeaderId()), context.getTerm()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        orHalt(() -> leadership.leaderGone(
                PeerIds.orNull(context.getLeaderId()), context.getTerm(), reason(context.getStatus())));
    }

    /** Runs a callback, and halts the node if it fails. Returns whether it succeeded. */
    private boolean orHalt(Runnable callback) {
        try {
            callback.run();
            return true;
        } catch (RuntimeException | Error e) {
            halted = true;
            fatal.halt("the replica cannot go on: " + e.getMessage(), e);
            return false;
        }
    }

    @Override
    public void onError(RaftException error) {
        halted = true;
        String what = switch (error.getType()) {
            case ERROR_TYPE_LOG -> "the raft log cannot be written or read";
            case ERROR_TYPE_META -> "the term and the vote cannot be written";
            case ERROR_TYPE_SNAPSHOT -> "a snapshot cannot be written or read";
            default -> "the replica cannot go on";
        };
        fatal.halt(what + "; the ERROR line above says why", null);
    }

    private static Leadership.End end(Status why) {
        return switch (why.getRaftError()) {
            case ETRANSFERLEADERSHIP -> Leadership.End.TRANSFER;
            case ESHUTDOWN -> Leadership.End.STOP;
            default -> Leadership.End.LOSS;
        };
    }

    /** JRaft's reason in words for operators. */
    static String reason(Status why) {
        String message = String.valueOf(why.getErrorMsg());
        return switch (why.getRaftError()) {
            case ERAFTTIMEDOUT ->
                message.startsWith("Majority")
                        ? "it does not reach a majority"
                        : message.startsWith("Lost") ? "it hears nothing from it" : "it was asked to take over";
            case EHIGHERTERMREQUEST, EHIGHERTERMRESPONSE, EVOTEFORCANDIDATE -> "another member asks for an election";
            case ENEWLEADER -> "there is a new leader";
            case ELEADERCONFLICT ->
                "two members lead the same term, which must never be; are their data directories copies?";
            case ELEADERREMOVED -> "it was removed";
            case ESHUTDOWN -> "it stops";
            case EIO, EBADNODE -> "its log or store has failed";
            default -> message;
        };
    }
}
