package io.trivet.server.service;

import io.micrometer.core.instrument.Counter;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.SpaceLeft;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts old revisions, while keeping the configured number of revisions readable, and every state for the configured
 * time. Compaction goes through the log, so that all replicas discard the same data. Only the leader proposes it, in
 * steps: a compaction is written in one batch, together with the keys that were deleted, and other writes wait for it.
 *
 * <p>Every node tracks the age of its revisions, so that a new leader knows it. For ages that outlast a process, the store
 * notes its revision by the hour of the cluster's time, whenever it applies an {@link Command.Expire}.
 *
 * <p>While a member lacks space, the oldest history gives way sooner, as far as that member needs it.
 */
public final class CompactionTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionTask.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** How often the members' need for space is checked, whatever the policy's interval. Writes may be waiting for it. */
    private static final Duration SPACE_INTERVAL = Duration.ofMillis(250);

    private static final Duration NOTE_INTERVAL = Duration.ofHours(1);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);

    private final Scheduler scheduler;
    private final ReplicatedLog log;
    private final Store store;
    private final NodeConfig.Retention policy;
    private final RevisionAges ages;
    private final SpaceLeft space;
    private final TimerThread timer;
    private final Counter cuts;
    private @Nullable Deadline nextWarning;

    /** When the store is to note its revision again; null until this node has had that done as the leader. */
    private volatile @Nullable Deadline nextNote;

    /** What the store knew of old revisions at an applied index, so that an idle leader does not read it. */
    private long notedOld;

    private long notedIndex;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    /** Compacts nothing until it is started. */
    public CompactionTask(
            Scheduler scheduler,
            ReplicatedLog log,
            Store store,
            NodeConfig.Retention policy,
            SpaceLeft space,
            Metrics metrics) {
        this.scheduler = scheduler;
        this.log = log;
        this.store = store;
        this.timer = scheduler.timer("trivet-retention");
        this.policy = policy;
        this.ages = new RevisionAges(policy.minAge());
        this.space = space;
        this.cuts = metrics.counter(
                "trivet.retention.cuts", "Compactions that this leader began early, as a member needed the space");
    }

    public void start() {
        timer.every(policy.interval(), () -> {
            noteRevision();
            compact();
        });
        timer.every(SPACE_INTERVAL, () -> {
            if (goalForSpace() > store.compactedRevision()) {
                compact();
            }
        });
    }

    private void noteRevision() {
        Deadline next = nextNote;
        if (!log.isLeader() || policy.minAge().compareTo(NOTE_INTERVAL) <= 0) {
            nextNote = null;
        } else if (next == null || next.hasPassed()) {
            nextNote = Deadline.after(TIMEOUT, scheduler); // if it fails
            Write note = new Write(new Command.Expire(List.of(), List.of()));
            log.propose(note, Deadline.after(TIMEOUT, scheduler), Runnable::run)
                    .thenRun(() -> nextNote = Deadline.after(NOTE_INTERVAL, scheduler));
        }
    }

    /**
     * Compacts step by step until the policy is met, or this node is no longer the leader. Completes after the last
     * step, even if that failed.
     */
    CompletableFuture<Void> compact() {
        if (running.isDone()) {
            running = CompletableFuture.completedFuture(null)
                    .thenCompose(begin -> compactTo(target()))
                    .exceptionally(failure -> {
                        LOG.debug("compaction is put off: {}", failure.getMessage());
                        return null;
                    });
        }
        return running;
    }

    /** The revision up to which to compact; 0 if this node does not lead. */
    private long target() {
        long revision = store.revision();
        long old = ages.oldBefore(revision, scheduler.nanoTime());
        if (!log.isLeader()) {
            return 0;
        }
        long byPolicy = Math.min(revision - policy.revisions(), Math.max(old, notedOld()));
        long bySpace = goalForSpace();
        if (bySpace > Math.max(byPolicy, store.compactedRevision())) {
            cuts.increment();
            warnOfShortRetention(bySpace, revision);
        }
        return Math.max(byPolicy, bySpace);
    }

    private CompletableFuture<Void> compactTo(long target) {
        if (!log.isLeader() || store.compactedRevision() >= target) {
            return CompletableFuture.completedFuture(null);
        }
        Write step = Write.ownCompaction(store.view(view -> view.compactionStep(target)));
        return log.propose(step, Deadline.after(TIMEOUT, scheduler), Runnable::run)
                .thenComposeAsync(compacted -> compactTo(target), timer);
    }

    private long notedOld() {
        long index = store.appliedIndex();
        if (index != notedIndex) {
            notedOld = store.view(view -> view.revisionOlderThan(policy.minAge()));
            notedIndex = index;
        }
        return notedOld;
    }

    private long goalForSpace() {
        return Math.min(space.compactionGoal(), store.revision());
    }

    private void warnOfShortRetention(long oldest, long revision) {
        if (nextWarning == null || nextWarning.hasPassed()) {
            nextWarning = Deadline.after(WARNING_INTERVAL, scheduler);
            LOG.warn(
                    "retention is cut short, as {} needs the space: only the last {} revisions stay readable; trivet"
                            + " usage shows what fills the store",
                    space.fullestMember(),
                    revision - oldest + 1);
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
