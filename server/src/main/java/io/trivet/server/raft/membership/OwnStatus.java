package io.trivet.server.raft.membership;

import com.alipay.sofa.jraft.Node;
import io.trivet.server.raft.peer.Loading;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import java.util.function.Supplier;

/** This node's status, as it reports it to other members. Thread-safe; does not block. */
final class OwnStatus implements Supplier<MemberStatus> {
    private final Node node;
    private final CachedRaftState raftState;
    private final Leadership leadership;
    private final boolean founder;
    private final Store store;
    private final String version;
    private final boolean holdsLevel;
    private final Supplier<String> shortage;
    private final Supplier<Loading> loading;

    /**
     * @param founder whether this node was one of those that formed the cluster
     * @param holdsLevel whether this node understands no higher level than the cluster has, as far as others know. So no leader
     *     raises it
     * @param shortage why this node has no space for more data; empty when it has
     * @param loading how much of its data has arrived
     */
    OwnStatus(
            Node node,
            CachedRaftState raftState,
            Leadership leadership,
            boolean founder,
            Store store,
            String version,
            boolean holdsLevel,
            Supplier<String> shortage,
            Supplier<Loading> loading) {
        this.node = node;
        this.raftState = raftState;
        this.leadership = leadership;
        this.founder = founder;
        this.store = store;
        this.version = version;
        this.holdsLevel = holdsLevel;
        this.shortage = shortage;
        this.loading = loading;
    }

    @Override
    public MemberStatus get() {
        return new MemberStatus(
                role(),
                leadership.term(),
                leadership.nodeId(raftState.leader()),
                Math.max(raftState.appliedIndex(), store.appliedIndex()),
                Math.max(raftState.committedIndex(), store.appliedIndex()),
                store.revision(),
                version,
                holdsLevel && store.revision() > 0
                        ? store.level()
                        : Level.NEWEST, // a new cluster has nothing to go back to
                store.level(),
                shortage.get(),
                loading.get());
    }

    private Role role() {
        if (node.isLeader(false)) {
            return Role.LEADER;
        }
        boolean mayVote = founder || leadership.knowsVoters(); // a new member gets its vote after its data
        return mayVote && leadership.hasVote(node.getNodeId().getPeerId()) ? Role.FOLLOWER : Role.LEARNER;
    }
}
