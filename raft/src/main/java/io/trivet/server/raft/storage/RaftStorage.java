package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.CommitIndex;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.folder.DataFiles;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.Loading;
import io.trivet.server.transport.PeerConnections;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps on disk for Raft, in one folder: its log, its term and vote, and snapshots of the store. Also
 * watches the space that is left for them and the store. JRaft opens the files when its node starts.
 */
public final class RaftStorage implements LogState, AutoCloseable {
    private final Scheduler scheduler;
    private final Path folder;
    private final Store store;
    private final WriteMetrics metrics;
    private final DiskHealth health;
    private final Snapshots snapshots;
    private final StorageSpace space;
    private final DownloadGate gate;
    private final PartialSnapshot partial;
    private final JRaftParts parts;
    private volatile @Nullable CommitIndex commitIndex;

    private RaftStorage(
            Scheduler scheduler,
            Path folder,
            Store store,
            WriteMetrics metrics,
            DiskHealth health,
            Snapshots snapshots,
            NodeConfig.Limits limits,
            @Nullable PeerConnections connections) {
        this.scheduler = scheduler;
        this.folder = folder;
        this.store = store;
        this.metrics = metrics;
        this.health = health;
        this.snapshots = snapshots;
        Path snapshotFolder = DataFiles.snapshots(folder);
        this.space = new StorageSpace(scheduler, limits, store, snapshotFolder, new LogDisk.OfFolder(folder));
        this.gate = new DownloadGate(space::downloadShortage, store::appliedIndex);
        this.partial = new PartialSnapshot(scheduler, DataFiles.download(snapshotFolder), gate);
        this.parts = new JRaftParts(
                scheduler, connections, metrics, health, partial, snapshots, space.reclaimer(), store, snapshotFolder);
    }

    /**
     * Opens no file yet.
     *
     * @param version of this software, written into snapshots
     * @param connections to other members, for JRaft; null for a node that contacts no others
     */
    public static RaftStorage open(
            Scheduler scheduler,
            NodeConfig.Limits limits,
            Path folder,
            Store store,
            String version,
            @Nullable PeerConnections connections,
            Metrics metrics) {
        DiskHealth health = new DiskHealth(scheduler);
        return new RaftStorage(
                scheduler,
                folder,
                store,
                new WriteMetrics(metrics),
                health,
                new Snapshots(scheduler, store, version, health, metrics),
                limits,
                connections);
    }

    /** Through this, JRaft's node opens its files and reaches other members. */
    public JRaftServiceFactory serviceFactory() {
        return parts;
    }

    /** Called as soon as JRaft's node runs, before a leader can send it a snapshot. */
    public void started(Node jraft) {
        snapshots.started();
        CommitIndex index = new CommitIndex(jraft);
        commitIndex = index;
        parts.commitIndexAdvancer().started(index::raise);
    }

    /** Learns what the followers have synced, while this node leads. */
    @FunctionalInterface
    public interface Acknowledgements {
        /** As {@link io.trivet.server.raft.peer.MemberNetwork.ConnectionSource#acknowledged}. */
        void acknowledged(PeerId member, long term, long index);
    }

    public void listen(Acknowledgements listener) {
        parts.listen(listener);
    }

    /** @param only whether this node may ask a member for its pre-vote; must not block */
    public void askForVotes(Predicate<PeerId> only) {
        parts.askForVotes(only);
    }

    /** Decides when the running node takes snapshots. */
    public SnapshotSchedule schedule(Node jraft, NodeConfig.Raft config) {
        return new SnapshotSchedule(scheduler, jraft, store, snapshots, this, space, config);
    }

    public Path folder() {
        return folder;
    }

    /** The log, once JRaft has opened it. */
    public JRaftLogStorage log() {
        return parts.log();
    }

    /** The files of the log, to be read only. */
    public SegmentedLog logFiles() {
        return parts.log().log();
    }

    /** Whether this node has voted since its start, for itself or another. */
    public boolean hasVoted() {
        return parts.hasVoted();
    }

    /** Lets a member copy the newest snapshot for a minute. Returns its URI, as a leader sends it; null without a snapshot. */
    public @Nullable String offerSnapshot() throws IOException {
        try (SnapshotReader newest = parts.snapshotFolders().open()) {
            return newest == null ? null : newest.generateURIForCopy();
        }
    }

    /** See {@link JRaftLogStorage#awaitSynced}. */
    public void awaitSynced(long index, long term) {
        parts.log().awaitSynced(index, term);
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
        return parts.log().writingNanos();
    }

    /** See {@link JRaftLogStorage#holdsUpFor}. */
    public long holdsUpFor(long committed) {
        return parts.log().holdsUpFor(committed);
    }

    @Override
    public long term() {
        return parts.term();
    }

    /** Known once JRaft's node has {@linkplain #started started}. */
    @Override
    public long commitIndex() {
        return Objects.requireNonNull(commitIndex).get();
    }

    @Override
    public long bytesAfter(long index) {
        return parts.log().bytesAfter(index);
    }

    public CommitIndexAdvancer commitIndexAdvancer() {
        return parts.commitIndexAdvancer();
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    /** How much of the leader's snapshot has arrived, while this node receives one or waits for space for it. */
    public Loading loading() {
        return partial.loading();
    }

    /** Why this node has no space for the leader's snapshot, or for more data; empty when it has. */
    public String shortage() {
        String download = gate.refusal().shortage();
        return download.isEmpty() ? space.shortage() : download;
    }

    public StorageSpace space() {
        return space;
    }

    public WriteMetrics metrics() {
        return metrics;
    }

    /** Gives up the snapshot that is being made. Called before JRaft's node stops, which closes the files. */
    @Override
    public void close() {
        space.close();
        snapshots.stop();
    }
}
