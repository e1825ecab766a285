package io.trivet.server.raft.admin;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.LeaderFitnessRules;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.LeadershipTransfer;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.membership.Electorate;
import io.trivet.server.raft.membership.MemberChanges;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's members and leader as this node knows them, and the handovers that it starts by itself. Thread-safe; no method blocks.
 * Futures complete on threads that must not be blocked.
 */
public final class ClusterAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final RaftContext context;
    private final Members members;
    private final VoterReconciler voters;
    private final MemberChanges changes;
    private final LeadershipTransfer transfer;
    private final ClusterLevel level;
    private final AdminRouter router;

    /** @param thread runs the calls that JRaft may block */
    public ClusterAdmin(RaftContext context, ClusterLevel level, Store store, Proposer proposer, TimerThread thread) {
        this.context = context;
        this.members = context.members();
        this.level = level;
        voters = new VoterReconciler(
                context.scheduler(),
                context.node(),
                context.probe(),
                context.leadership(),
                context.drain(),
                proposer,
                thread);
        changes = new MemberChanges(members, level, voters, context.probe()::ask, thread);
        transfer = new LeadershipTransfer(context.node(), context.raftState(), context.drain(), thread);
        router = new AdminRouter(context, store, changes, transfer);
    }

    /**
     * Keeps the voters in line with the members, on the leader. Must run periodically, on the thread given to the
     * constructor.
     */
    public VoterReconciler voters() {
        return voters;
    }

    /** Whether this node leads the cluster, as far as it knows. */
    public boolean isLeader() {
        return context.node().isLeader();
    }

    /** The latest Raft term that this node has seen a leader of, 0 before the first. */
    public long term() {
        return context.leadership().term();
    }

    /** This node's own status. */
    public MemberStatus own() {
        return context.status().brief();
    }

    /** The members, as this node knows them. */
    public List<Member> members() {
        return members.list();
    }

    /** See {@link Members#hasData}. */
    public boolean hasData() {
        return members.hasData();
    }

    /** Whether a member votes, as far as this node knows. Observers never do, and a member that was added has to join first. */
    public boolean hasVote(Member member) {
        Membership known = members.current();
        io.trivet.statemachine.command.Member found = known.member(member.id());
        boolean isAway = found != null && known.index() > 0 && found.instance().isEmpty();
        return !isAway
                && !members.isObserver(member.id())
                && context.leadership().hasVote(member.raft());
    }

    /** The node id of the leader; null when this node knows none. */
    public @Nullable String leader() {
        return members.nodeId(context.raftState().leader());
    }

    /** Returns whether the log has the members and the newest level. A leader raises that now, and not at its next check. */
    public boolean trySettle() {
        boolean isNewest = level.current() == Level.NEWEST;
        if (!isNewest && context.leadership().isEstablished()) {
            level.check();
        }
        return isNewest && members.current().index() > 0;
    }

    /** Why other members did not respond to this node's last requests; empty when they did. */
    public String troubles() {
        return context.transport().troubles(members.others(context.self()));
    }

    /** Asks every member for its status; completes within about half a second and never fails. */
    public CompletableFuture<ClusterStatus> status() {
        return context.ask();
    }

    /** The other members that have not shown in any {@link #status} that they have applied a log index. */
    public List<String> mayLack(long index) {
        return context.probe().mayLack(index);
    }

    /** Whether there is a member with that id, as far as this node knows. */
    public boolean hasMember(String id) {
        return members.find(id) != null;
    }

    /**
     * Hands over if a voter with a higher priority is due. The leader has to call this with each status.
     *
     * @param timeout the election timeout
     */
    public void placeLeader(ClusterStatus status, Duration timeout) {
        MemberView chosen = context.placement().choose(status);
        if (chosen == null) {
            return;
        }
        Member to = chosen.member();
        LOG.info("{} is to lead, as it has the higher priority {}", to.id(), chosen.priority());
        Deadline deadline = Deadline.after(timeout.multipliedBy(4), context.scheduler());
        transfer.offer(to.raft(), timeout, deadline).whenComplete((hasBegun, failure) -> {
            if (failure != null || (hasBegun && !to.id().equals(leader()))) {
                context.placement().failed(to.id());
                String why = failure == null
                        ? "another member was elected"
                        : Threads.unwrap(failure).getMessage();
                LOG.warn("{} has not taken over the leadership: {}", to.id(), why);
            }
        });
    }

    /** Hands over if no quorum can connect to this node. The leader has to call this with each status. */
    public void leaveIfPartitioned(LeaderAccess access, ClusterStatus status, Duration electionTimeout) {
        Electorate electorate = voters.electorate(context.leadership().leadingTerm());
        MemberView to = electorate == null ? null : access.successor(status, electorate);
        if (to != null) {
            abdicate(
                    to.member(), electionTimeout, Deadline.after(electionTimeout.multipliedBy(3), context.scheduler()));
        }
    }

    /**
     * Transfers the leadership to another voter, if this node leads and there are other members.
     *
     * @param timeout how long the entries in flight may take before the transfer begins
     */
    public CompletableFuture<Void> handOverLeadership(Duration timeout, Deadline deadline) {
        if (!isLeader() || members.list().size() < 2) {
            return CompletableFuture.completedFuture(null);
        }
        return findSuccessor(deadline).thenCompose(to -> transfer.start(to, timeout, deadline));
    }

    /**
     * Transfers the leadership of a node that cannot do its work, even while the voters change.
     *
     * @param to null for the best voter that responds
     */
    public CompletableFuture<Void> abdicate(@Nullable Member to, Duration timeout, Deadline deadline) {
        long term = term();
        CompletableFuture<@Nullable Address> successor =
                to == null ? findSuccessor(deadline) : CompletableFuture.completedFuture(to.raft());
        return successor.thenCompose(peer -> transfer.force(peer, term, timeout, deadline));
    }

    private CompletableFuture<@Nullable Address> findSuccessor(Deadline deadline) {
        return Deadline.after(deadline.halfRemaining(), context.scheduler()) // a member may be down
                .bound(context.ask(), () -> FailureException.unknown("a member does not respond"))
                .<@Nullable Address>handle((status, late) -> late == null ? successor(status) : null);
    }

    /**
     * Chooses a successor. JRaft would choose by the log alone, and while nothing is written, a stopped member's log is
     * as long as the others'. Returns null if no voter has responded in time, and JRaft then chooses after all.
     */
    public static @Nullable Address successor(ClusterStatus status) {
        MemberView best = LeaderFitnessRules.successor(status);
        return best == null ? null : best.member().raft();
    }

    /** Changes the members, if this node leads. */
    public MemberChanges changes() {
        return changes;
    }

    /** Handles the requests of operators. */
    public AdminRouter router() {
        return router;
    }
}
