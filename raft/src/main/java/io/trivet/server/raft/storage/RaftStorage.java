package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's log, and its term and vote. Also watches the disk, and the space that is left. JRaft opens the files when its node starts.
 */
public final class RaftStorage implements LogState, AutoCloseable {
    private final Path directory;
    private final Store store;
    private final WriteMetrics metrics;
    private final DiskHealth health;
    private final StorageSpace space;
    private final CommitIndexAdvancer commitIndexAdvancer = new CommitIndexAdvancer();
    private final JRaftLogStorage log;
    private final RaftMeta meta;
    private volatile @Nullable RaftNode node;

    /**
     * Opens no file yet.
     *
     * @param directory the node's {@code raft} directory
     */
    public RaftStorage(
            Scheduler scheduler, StorageSpace space, Path directory, Store store, DiskHealth health, Metrics metrics) {
        this.directory = directory;
        this.store = store;
        this.metrics = new WriteMetrics(metrics);
        this.health = health;
        this.space = space;
        this.log = new JRaftLogStorage(scheduler, DataFiles.log(directory), this.metrics, commitIndexAdvancer, health);
        this.meta = new RaftMeta(directory, health.vote(), this::isNew);
    }

    /** Whether this node has never had an entry: none is in the log, the store or a snapshot. */
    private boolean isNew() {
        try {
            return log.isNew()
                    && store.appliedIndex() == 0
                    && DataFiles.newestSnapshot(DataFiles.snapshots(directory)) == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called as soon as the node runs. */
    public void started(RaftNode running) {
        node = running;
        commitIndexAdvancer.started(running::raiseCommitIndex);
    }

    public Path directory() {
        return directory;
    }

    public JRaftLogStorage log() {
        return log;
    }

    public RaftMeta meta() {
        return meta;
    }

    /** The files of the log, to be read only. */
    public SegmentedLog logFiles() {
        return log.log();
    }

    /** Whether this node has voted since its start, for itself or another. */
    public boolean hasVoted() {
        return meta.hasVoted();
    }

    public DiskHealth health() {
        return health;
    }

    /** Whether JRaft would wait for the disk with a message of this term: it stores a new term first, and holds its lock meanwhile. */
    public boolean waitsForVote(long messageTerm) {
        return messageTerm > term() || health.vote().isRunning();
    }

    @Override
    public long writingNanos() {
        return log.writingNanos();
    }

    @Override
    public long term() {
        return meta.getTerm();
    }

    /** The commit index. Available once the node has {@linkplain #started started}. */
    @Override
    public long commitIndex() {
        return Objects.requireNonNull(node).commitIndex();
    }

    @Override
    public long bytesAfter(long index) {
        return log.bytesAfter(index);
    }

    public CommitIndexAdvancer commitIndexAdvancer() {
        return commitIndexAdvancer;
    }

    public StorageSpace space() {
        return space;
    }

    public WriteMetrics metrics() {
        return metrics;
    }

    /** Called before JRaft's node stops, which closes the files. May be called again. */
    @Override
    public void close() {
        space.stopReclaiming();
    }
}
