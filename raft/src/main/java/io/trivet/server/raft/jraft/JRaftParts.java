package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.repair.PositionExchange;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.transport.PeerConnections;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives JRaft Trivet's own log, hard state, snapshots and connections. */
public final class JRaftParts extends DefaultJRaftServiceFactory implements MemberNetwork.ConnectionSource {

    private final RaftStorage storage;
    private final RaftSnapshots snapshots;
    private final MemberNetwork network;
    private final PositionExchange positions;
    private final CommitNotices notices;

    /**
     * The position exchange and the commit notices are notified of what the followers have synced, while this node
     * leads.
     */
    public JRaftParts(
            RaftStorage storage,
            RaftSnapshots snapshots,
            MemberNetwork network,
            PositionExchange positions,
            CommitNotices notices) {
        this.storage = storage;
        this.snapshots = snapshots;
        this.network = network;
        this.positions = positions;
        this.notices = notices;
    }

    Path directory() {
        return storage.directory();
    }

    RpcServer server() {
        return network.rpcServer();
    }

    /** Called before a leader can send the node a snapshot. */
    void started(RaftNode node) {
        snapshots.own().started();
        storage.started(node);
    }

    /** Aborts the snapshot in progress, for which JRaft would otherwise wait. */
    void stopping() {
        storage.close();
        snapshots.own().stop();
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return storage.log();
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return storage.meta();
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        return snapshots.open(options);
    }

    @Override
    public PeerConnections connections() {
        return network.replication();
    }

    @Override
    public @Nullable RaftEntry entry(long index) {
        return storage.log().intactEntry(index);
    }

    @Override
    public void acknowledged(Address member, AppendEntriesRequest entries, Consumer<AppendEntriesRequest> send) {
        positions.acknowledged(member, entries.getTerm(), entries.getPrevLogIndex() + entries.getEntriesCount());
        notices.acknowledged(member, entries, send);
    }

    @Override
    public boolean mayAskForVote(Address member) {
        return network.mayAskForVote(member);
    }
}
