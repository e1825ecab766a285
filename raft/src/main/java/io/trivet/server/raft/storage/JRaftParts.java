package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.folder.DataFiles;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.transport.PeerConnections;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of a JRaft node: its log is a {@link JRaftLogStorage}, a {@link RaftMeta} holds its term and vote,
 * {@link SnapshotFolders} copies its snapshots, and {@link PeerConnections} lead to the other members.
 */
final class JRaftParts extends DefaultJRaftServiceFactory implements MemberNetwork.ConnectionSource {
    private final Scheduler scheduler;
    private final @Nullable PeerConnections connections;
    private final WriteMetrics metrics;
    private final DiskHealth health;
    private final PartialSnapshot partial;
    private final Snapshots snapshots;
    private final TimerThread closer;
    private final Store store;
    private final Path snapshotFolder;
    private final AtomicLong term = new AtomicLong();
    private final CommitIndexAdvancer commitIndexAdvancer = new CommitIndexAdvancer();
    private volatile @Nullable JRaftLogStorage log;
    private volatile RaftStorage.Acknowledgements acknowledgements = (member, inTerm, index) -> {};
    private volatile Predicate<PeerId> askable = member -> true;
    private volatile @Nullable RaftMeta meta;
    private volatile @Nullable SnapshotFolders folders;

    /**
     * @param connections to other members; null for a node that contacts no others
     * @param partial what has arrived of a leader's snapshot
     * @param closer as in {@link SnapshotFolders}
     */
    JRaftParts(
            Scheduler scheduler,
            @Nullable PeerConnections connections,
            WriteMetrics metrics,
            DiskHealth health,
            PartialSnapshot partial,
            Snapshots snapshots,
            TimerThread closer,
            Store store,
            Path snapshotFolder) {
        this.scheduler = scheduler;
        this.connections = connections;
        this.metrics = metrics;
        this.health = health;
        this.partial = partial;
        this.snapshots = snapshots;
        this.closer = closer;
        this.store = store;
        this.snapshotFolder = snapshotFolder;
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        log = new JRaftLogStorage(scheduler, Path.of(uri), metrics, commitIndexAdvancer, health);
        return log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        meta = new RaftMeta(Disk.parent(Path.of(uri)), term, health.vote(), this::isNew);
        return meta;
    }

    /** Whether this node has never had an entry: none is in the log, the store or a snapshot. */
    private boolean isNew() {
        try {
            return log().isNew() && store.appliedIndex() == 0 && DataFiles.newestSnapshot(snapshotFolder) == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        folders = new SnapshotFolders(scheduler, options, partial, snapshots, closer);
        return folders;
    }

    @Override
    public PeerConnections connections() {
        return Objects.requireNonNull(connections);
    }

    @Override
    public @Nullable LogEntry entry(long index) {
        return log().soundEntry(index);
    }

    @Override
    public void acknowledged(PeerId member, long inTerm, long index) {
        acknowledgements.acknowledged(member, inTerm, index);
    }

    void listen(RaftStorage.Acknowledgements listener) {
        acknowledgements = listener;
    }

    @Override
    public boolean mayAskForVote(PeerId member) {
        return askable.test(member);
    }

    void askForVotes(Predicate<PeerId> only) {
        askable = only;
    }

    /** The node's current term; see {@link RaftMeta}. */
    long term() {
        return term.get();
    }

    boolean hasVoted() {
        RaftMeta opened = meta;
        return opened != null && opened.hasVoted();
    }

    /** The snapshots, once JRaft has opened them. */
    SnapshotFolders snapshotFolders() {
        return Objects.requireNonNull(folders);
    }

    /** The log, once JRaft has opened it. */
    JRaftLogStorage log() {
        return Objects.requireNonNull(log);
    }

    CommitIndexAdvancer commitIndexAdvancer() {
        return commitIndexAdvancer;
    }
}
