package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.Internals;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** JRaft's node as a {@link RaftNode}. */
public final class JRaftNode implements RaftNode, AutoCloseable {
    private final Scheduler scheduler;
    private final RaftGroupService group;
    private final JRaftParts parts;
    private final NodeImpl node;
    private final Address self;
    private final RaftLog log;
    private final BallotBox ballots;
    private final FSMCaller applier;

    private JRaftNode(Scheduler scheduler, RaftGroupService group, JRaftParts parts, NodeImpl node) {
        this.scheduler = scheduler;
        this.group = group;
        this.parts = parts;
        this.node = node;
        this.self = PeerIds.address(node.getServerId());
        this.log = new JRaftLog(Internals.log(node));
        this.ballots = Internals.ballots(node);
        this.applier = Internals.applier(node);
    }

    /**
     * Opens the log, the hard state and the snapshots, and starts the node. The only voter of a cluster elects itself
     * meanwhile.
     *
     * @param firstVoters the voters while the log has none; empty when this node has to wait for the log
     * @param holdsElections no election timer fires while it is true
     * @throws RuntimeException when the files cannot be used
     */
    public static JRaftNode start(
            Scheduler scheduler,
            NodeConfig config,
            MemoryBudget memory,
            String groupId,
            List<Address> firstVoters,
            LogApplier machine,
            JRaftParts parts,
            BooleanSupplier holdsElections) {
        JRaftGlobals.prepareGroup(groupId);
        NodeOptions options = JRaftOptions.nodeOptions(config, memory, firstVoters, machine, parts);
        RaftGroupService group =
                new RaftGroupService(groupId, PeerIds.of(config.self().raft()), options, parts.server(), true);
        try {
            BooleanSupplier isHeld = () -> holdsElections.getAsBoolean() || isFollowing(group.getRaftNode());
            if (!(ElectionTimers.heldDuring(isHeld, () -> group.start(false)) instanceof NodeImpl node)) {
                throw new IllegalStateException("its log or its vote cannot be opened");
            }
            Internals.completeStart(node);
            JRaftNode started = new JRaftNode(scheduler, group, parts, node);
            parts.started(started);
            return started;
        } catch (RuntimeException e) {
            stop(group, parts);
            throw e;
        }
    }

    /** While a node follows a leader, {@link Voter#forgetLeader} decides when that has been silent for too long. */
    private static boolean isFollowing(@Nullable Node node) {
        if (node == null) {
            return false;
        }
        PeerId leader = node.getLeaderId();
        return leader != null && !leader.equals(node.getNodeId().getPeerId());
    }

    /** A view of this node for elections. */
    public Voter voter(RaftStorage storage, LeaderConnection connection) {
        return new JRaftVoter(node, this, storage, connection);
    }

    /** Takes a snapshot. Called by {@link SnapshotSchedule}. */
    public void snapshot(Closure done) {
        node.snapshot(done);
    }

    @Override
    public Address self() {
        return self;
    }

    @Override
    public boolean isLeader() {
        return node.isLeader(false);
    }

    @Override
    public void tryRead(Consumer<@Nullable State> reader) {
        Lock lock = Internals.readLock(node);
        if (lock.tryLock()) {
            try {
                reader.accept(state());
            } finally {
                lock.unlock();
            }
        }
    }

    private @Nullable State state() {
        try {
            return new State(
                    PeerIds.orNull(node.getLeaderId()), node.getLastAppliedLogIndex(), node.getLastCommittedIndex());
        } catch (IllegalStateException e) { // JRaft has failed or is stopping, which is logged elsewhere
            return null;
        }
    }

    @Override
    public RaftLog log() {
        return log;
    }

    @Override
    public Voters voters() {
        return voters(Internals.configuration(node));
    }

    @Override
    public Voters votersAt(long index) {
        return voters(Internals.log(node).getConfiguration(index));
    }

    private static Voters voters(ConfigurationEntry voters) {
        return new Voters(
                PeerIds.addresses(voters.getConf().listPeers()),
                PeerIds.addresses(voters.getOldConf().listPeers()));
    }

    @Override
    public long commitIndex() {
        return ballots.getLastCommittedIndex();
    }

    @Override
    public void raiseCommitIndex(long index) {
        if (index > ballots.getLastCommittedIndex()) {
            ballots.setLastCommittedIndex(index);
        }
    }

    @Override
    public long appliedIndex() {
        return applier.getLastAppliedIndex();
    }

    @Override
    public void onApplied(LongConsumer listener) {
        applier.addLastAppliedLogIndexListener(listener::accept);
    }

    @Override
    public CompletableFuture<List<Outcome>> append(byte[] proposal) {
        PendingProposal pending = new PendingProposal(scheduler.nanoTime());
        try {
            node.apply(new Task(ByteBuffer.wrap(proposal), pending));
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(FailureException.stopping());
        }
        return pending.future();
    }

    @Override
    public Set<Address> configured(boolean observers) {
        try {
            return new HashSet<>(PeerIds.addresses(observers ? node.listLearners() : node.listPeers()));
        } catch (IllegalStateException e) {
            throw FailureException.noLeader("this node does not lead");
        }
    }

    @Override
    public CompletableFuture<Void> addVoter(Address member, int margin, long term) {
        node.getOptions().setCatchupMargin(margin);
        return change(done -> Internals.addPeerInTerm(node, term, PeerIds.of(member), done));
    }

    @Override
    public boolean cancelCatchUp(Address member) {
        return Internals.cancelCatchUp(node, PeerIds.of(member));
    }

    @Override
    public CompletableFuture<Void> removeVoter(Address member) {
        return change(done -> node.removePeer(PeerIds.of(member), done));
    }

    @Override
    public CompletableFuture<Void> addObserver(Address member) {
        return change(done -> node.addLearners(List.of(PeerIds.of(member)), done));
    }

    @Override
    public CompletableFuture<Void> removeObserver(Address member) {
        return change(done -> node.removeLearners(List.of(PeerIds.of(member)), done));
    }

    private static CompletableFuture<Void> change(Consumer<Closure> begin) {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        try {
            begin.accept(status -> {
                if (status.isOk()) {
                    committed.complete(null);
                } else {
                    committed.completeExceptionally(FailureException.unknown(String.valueOf(status.getErrorMsg())));
                }
            });
        } catch (IllegalArgumentException e) { // another leader has made the change meanwhile
            committed.completeExceptionally(FailureException.unknown(String.valueOf(e.getMessage())));
        }
        return committed;
    }

    @Override
    public @Nullable TransferRefusal transferLeadership(@Nullable Address to) {
        Status status = node.transferLeadershipTo(to == null ? PeerId.ANY_PEER : PeerIds.of(to));
        return status.isOk()
                ? null
                : new TransferRefusal(status.getRaftError() == RaftError.EBUSY, String.valueOf(status.getErrorMsg()));
    }

    @Override
    public CompletableFuture<Boolean> requestElection(Address voter, long term) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        int timeout = node.getOptions().getElectionTimeoutMs();
        node.getRpcService()
                .timeoutNow(
                        PeerIds.of(voter).getEndpoint(),
                        timeoutNow(voter, term),
                        timeout,
                        new RpcResponseClosureAdapter<>() {
                            @Override
                            public void run(Status status) {
                                begun.complete(status.isOk() && getResponse().getSuccess());
                            }
                        });
        return begun;
    }

    TimeoutNowRequest timeoutNow(Address voter, long term) {
        return TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(node.getServerId().toString())
                .setPeerId(PeerIds.of(voter).toString())
                .setTerm(term)
                .build();
    }

    @Override
    public boolean isConnected(Address member) {
        return node.getRpcService().checkConnection(PeerIds.of(member).getEndpoint(), false);
    }

    /** Stops the node, which closes its files, and waits until it has stopped. */
    @Override
    public void close() {
        stop(group, parts);
    }

    private static void stop(RaftGroupService group, JRaftParts parts) {
        parts.stopping();
        JRaftGlobals.stopNode(group.getGroupId(), () -> {
            group.shutdown();
            try {
                group.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
