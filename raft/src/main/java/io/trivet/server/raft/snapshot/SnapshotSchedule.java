package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.storage.LogState;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node takes a snapshot: when the log has grown by enough bytes, entries or writes since the last
 * one, or when enough time has passed and anything was applied. Each member decides for itself. Used by one thread.
 *
 * <p>A leader postpones its snapshot while a member catches up. A member that has received a snapshot needs the log
 * after it; if that has been truncated in the meantime, it needs the next snapshot, and so on forever. (etcd does not
 * compact its log while it sends a snapshot, for the same reason.)
 */
public final class SnapshotSchedule implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.SnapshotSchedule");

    /** If the disk is full, it does not help to try again at once. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(5);

    /** By which factor the log may exceed its limits while a member catches up. */
    private static final int CATCHING_UP_FACTOR = 10;

    /**
     * A snapshot is due after this many merged tables. The last snapshot keeps the tables that the store has merged
     * since, and a new member would download each of them.
     */
    private static final int MANY_TABLES = 500;

    private final Scheduler scheduler;
    private final Consumer<Closure> take;
    private final Store store;
    private final Snapshots snapshots;
    private final LogState log;
    private final StorageSpace space;
    private final long everyNanos;
    private final long everyEntries;
    private final long everyBytes;
    private long lastStart;
    private long mergedAtStart;
    private boolean isRequested;
    private volatile long retryAt;
    private volatile boolean running;
    private volatile boolean catchingUp;

    /**
     * Takes no snapshot until it is run.
     *
     * @param take makes Raft take a snapshot
     */
    public SnapshotSchedule(
            Scheduler scheduler,
            Consumer<Closure> take,
            Store store,
            Snapshots snapshots,
            LogState log,
            StorageSpace space,
            NodeConfig.Raft config) {
        this.scheduler = scheduler;
        this.take = take;
        this.store = store;
        this.snapshots = snapshots;
        this.log = log;
        this.space = space;
        this.everyNanos = config.snapshotInterval().toNanos();
        this.everyEntries = config.snapshotLogEntries();
        this.everyBytes = config.snapshotLogBytes();
        this.lastStart = scheduler.nanoTime();
        this.retryAt = lastStart;
    }

    /** Makes a snapshot due at the next run, even without a new entry. The second snapshot compacts the log. */
    public void request() {
        isRequested = true;
    }

    /** Starts a snapshot if it is time. */
    @Override
    public void run() {
        long entries = store.appliedIndex() - snapshots.lastIndex();
        long writes = Math.max(entries, store.revision() - snapshots.lastRevision()); // an entry may have many
        long bytes = log.bytesAfter(snapshots.lastIndex());
        long now = scheduler.nanoTime();
        boolean due = writes >= everyEntries
                || bytes >= everyBytes
                || now - lastStart >= everyNanos
                || space.mergedTables() - mergedAtStart >= MANY_TABLES;
        boolean postponed = catchingUp
                && !space.isUsedUp() // else writes wait or are refused, and few entries follow the snapshot
                && writes < CATCHING_UP_FACTOR * everyEntries
                && bytes < CATCHING_UP_FACTOR * everyBytes;
        // Without a new entry JRaft takes no snapshot, but compacts the log up to the last one, instead of the one
        // before.
        boolean wanted = isRequested || (due && entries > 0) || space.needsSnapshot(log.bytesAfter(0));
        isRequested = false;
        if (!wanted || postponed || running || now - retryAt < 0 || (space.isTight() && !space.canFlush())) {
            return;
        }
        running = true;
        lastStart = now;
        mergedAtStart = space.mergedTables();
        snapshots.flushAndThen(() -> take.accept(this::completed));
    }

    /**
     * Called on the leader: checks whether a member that responds, and has space, has not yet reached the last
     * snapshot.
     */
    public void update(ClusterStatus cluster) {
        catchingUp = cluster.members().stream()
                .map(MemberView::status)
                .filter(status -> status.role() != Role.UNREACHABLE && !status.waitsForSpace())
                .anyMatch(status -> status.appliedIndex() < snapshots.lastIndex());
    }

    /** Called when this node does not lead. */
    public void reset() {
        catchingUp = false;
    }

    private void completed(Status status) {
        if (!status.isOk()) {
            retryAt = scheduler.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
            if (status.getCode() != Snapshots.LOGGED
                    && status.getRaftError() != RaftError.EBUSY) { // it is installing one from the leader
                LOG.warn("no snapshot was taken: {}", status.getErrorMsg());
            }
        }
        running = false;
    }
}
