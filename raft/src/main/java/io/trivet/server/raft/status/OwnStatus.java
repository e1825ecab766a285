package io.trivet.server.raft.status;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Repair;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.leader.LeaderPlacement;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This node's status, as it reports it to other members. Thread-safe; does not block. */
public final class OwnStatus implements OwnCondition {
    private static final String CORRUPT = "its data is damaged: ";

    private final RaftNode node;
    private final CachedRaftState raftState;
    private final PeerTransport transport;
    private final Leadership leadership;
    private final boolean founder;
    private final Store store;
    private final String version;
    private final boolean holdsLevel;
    private final RootToken rootToken;
    private final RaftStorage storage;
    private final RaftSnapshots snapshots;
    private final TimeBehind behind;
    private final LeaderPlacement placement;
    private volatile Supplier<Integrity.Check> check = () -> Integrity.Check.NONE;
    private volatile @Nullable Repair lastRepair;

    /**
     * @param founder whether this node was one of those that formed the cluster
     * @param holdsLevel whether this node reports the cluster's level as the highest that it supports, so that no
     *     leader raises it
     */
    OwnStatus(
            RaftNode node,
            CachedRaftState raftState,
            PeerTransport transport,
            Leadership leadership,
            boolean founder,
            Store store,
            String version,
            boolean holdsLevel,
            RootToken rootToken,
            RaftStorage storage,
            RaftSnapshots snapshots,
            TimeBehind behind,
            LeaderPlacement placement) {
        this.node = node;
        this.raftState = raftState;
        this.transport = transport;
        this.leadership = leadership;
        this.founder = founder;
        this.store = store;
        this.version = version;
        this.holdsLevel = holdsLevel;
        this.rootToken = rootToken;
        this.storage = storage;
        this.snapshots = snapshots;
        this.behind = behind;
        this.placement = placement;
    }

    @Override
    public String shortage() {
        return snapshots.shortage();
    }

    @Override
    public long freeBytes() {
        return storage.space().lastFreeBytes();
    }

    @Override
    public boolean compactionFreesSpace() {
        return storage.space().compactionFreesSpace();
    }

    /** @param repaired the last repair of this node; null without one */
    public void reportIntegrity(Supplier<Integrity.Check> checked, @Nullable Repair repaired) {
        check = checked;
        lastRepair = repaired;
    }

    public MemberStatus get() {
        return status(behind.known());
    }

    /** The status without {@link TimeBehind}, which takes a lock. Used in responses to clients. */
    public MemberStatus brief() {
        return status(Map.of());
    }

    private MemberStatus status(Map<String, Duration> known) {
        String hang = storage.health().hang();
        Corruption corruption = storage.health().corruption();
        return new MemberStatus(
                role(),
                leadership.term(),
                leadership.nodeId(raftState.leader()),
                Math.max(raftState.appliedIndex(), store.appliedIndex()),
                Math.max(raftState.committedIndex(), store.appliedIndex()),
                store.revision(),
                version,
                holdsLevel ? Math.max(Level.FLOOR, store.level()) : Level.NEWEST,
                store.level(),
                shortage(),
                snapshots.loading(),
                known,
                hang.isEmpty() && corruption != null ? CORRUPT + corruption.detail() : hang,
                storage.health().syncTime(),
                new Integrity(check.get(), corruption != null, lastRepair),
                placement.candidacy(isPartitioned()),
                !hang.isEmpty(),
                freeBytes(),
                rootToken,
                storage.space().room());
    }

    /** Whether this node has a leader, and cannot connect to it. */
    public boolean isPartitioned() {
        Address leader = raftState.leader();
        return leader != null && transport.isAbsent(leader);
    }

    private Role role() {
        if (node.isLeader()) {
            return Role.LEADER;
        }
        boolean mayVote = founder || leadership.knowsVoters(); // a new member gets its vote after its data
        return mayVote && leadership.hasVote(node.self()) ? Role.FOLLOWER : Role.LEARNER;
    }
}
