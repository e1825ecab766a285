package io.trivet.server.raft.status;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.leader.LeaderPlacement;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Membership;
import java.util.concurrent.CompletableFuture;

/**
 * The parts of this node that reads, writes, elections and changes of the members all need. Thread-safe.
 *
 * @param self the id of this node
 * @param node this node's part in the Raft group
 * @param transport sends requests to the members
 * @param status this node's status, as it reports it to the others
 * @param drain lets this node finish its entries before it steps down
 * @param space whether every member has space for more data
 * @param behind the lag in time of this node and the others
 * @param placement decides when a voter with a higher priority is to lead
 */
public record RaftContext(
        Scheduler scheduler,
        String self,
        RaftNode node,
        PeerTransport transport,
        Members members,
        Leadership leadership,
        CachedRaftState raftState,
        OwnStatus status,
        ClusterProbe probe,
        LeaderDrain drain,
        ClusterSpace space,
        TimeBehind behind,
        LeaderPlacement placement) {
    /**
     * @param node must already run
     * @param version the version of this software, which other members see
     */
    public static RaftContext open(
            Scheduler scheduler,
            NodeConfig config,
            RaftNode node,
            PeerTransport transport,
            Members members,
            Leadership leadership,
            Store store,
            String version,
            RaftStorage storage,
            RaftSnapshots snapshots) {
        String self = config.nodeId();
        CachedRaftState raftState = new CachedRaftState(scheduler, node, CachedRaftState.MAX_AGE);
        boolean founder = !members.firstVoters().isEmpty();
        boolean holdsLevel = config.raft().holdLevel();
        TimeBehind behind = new TimeBehind(
                scheduler,
                self,
                leadership,
                raftState::committedIndex,
                () -> raftState.leader() != null,
                config.raft().freshnessProbeInterval());
        LeaderPlacement placement =
                new LeaderPlacement(scheduler, self, config.raft().leaderPriority());
        leadership.onSuccession(() -> placement.ledBy(leadership.leader()));
        OwnStatus status = new OwnStatus(
                node,
                raftState,
                transport,
                leadership,
                founder,
                store,
                version,
                holdsLevel,
                RootToken.of(config.auth().isOn()),
                storage,
                snapshots,
                behind,
                placement);
        ClusterProbe probe = new ClusterProbe(scheduler, self, members, transport, status, behind, placement);
        ClusterSpace space = new ClusterSpace(self, status, leadership);
        LeaderDrain drain = new LeaderDrain(scheduler);
        return new RaftContext(
                scheduler,
                self,
                node,
                transport,
                members,
                leadership,
                raftState,
                status,
                probe,
                drain,
                space,
                behind,
                placement);
    }

    /**
     * Whether the node with an instance may copy this one's data. While this node gets no entries, it may have missed a new member, whose
     * repair it must not block. Does not block.
     */
    public boolean mayHaveData(String instance) {
        Membership known = members.current();
        boolean getsEntries = raftState.leader() != null && status.brief().canAcknowledge();
        return !instance.isEmpty()
                && !known.removed().contains(instance)
                && (!getsEntries
                        || known.members().stream()
                                .anyMatch(member -> member.instance().equals(instance)));
    }

    /** Asks every member for its status; see {@link ClusterProbe#ask}. */
    public CompletableFuture<ClusterStatus> ask() {
        return probe.ask();
    }
}
