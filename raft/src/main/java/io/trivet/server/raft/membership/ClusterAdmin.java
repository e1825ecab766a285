package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberRefusal;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster as operators see and change it: its members and its leader. What only the leader can do is done here if
 * this node leads, and sent to the leader otherwise. Thread-safe; no method blocks. Futures complete on threads that
 * must not be blocked.
 */
public final class ClusterAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final RaftContext context;
    private final Members members;
    private final VoterReconciler voters;
    private final MemberChanges changes;
    private final LeadershipTransfer transfer;
    private final ClusterLevel level;

    /** @param thread for calls that JRaft may block */
    public ClusterAdmin(RaftContext context, ClusterLevel level, Proposer proposer, TimerThread thread) {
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
        changes = new MemberChanges(members, level, context.leadership(), voters, context.probe(), proposer, thread);
        transfer = new LeadershipTransfer(context.node(), context.raftState(), context.drain(), thread);
    }

    /** Keeps the voters as the members say, on the leader. Has to run at intervals, on the thread given to the constructor. */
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

    /** What this node says of itself. */
    public MemberStatus own() {
        return context.status().brief();
    }

    /** The members, as this node knows them. */
    public List<Member> members() {
        return members.list();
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
            level.askAndRaise();
        }
        return isNewest && members.current().index() > 0;
    }

    /** Why other members did not answer this node's last requests; empty when they did. */
    public String troubles() {
        return context.transport().troubles(members.others(context.self()));
    }

    /** Asks every member for its status; completes within about half a second and never fails. */
    public CompletableFuture<ClusterStatus> status() {
        return context.ask();
    }

    /** Whether there is a member with that id, as far as this node knows. */
    public boolean hasMember(String id) {
        return members.find(id) != null;
    }

    /**
     * Makes a member the leader. It then ignores priorities for {@link LeaderPlacement#HOLD}.
     *
     * @param to the node id of a member
     * @return completes when that member leads, or another one in its place; fails with {@link Failure.Unavailable}
     *     when the leadership does not change, and with {@link Failure.Unknown} at the deadline
     */
    public CompletableFuture<Void> transferLeadership(String to, Deadline deadline) {
        return byLeader(
                PeerRequest.Kind.TRANSFER,
                to.getBytes(StandardCharsets.UTF_8),
                () -> transferFromHere(to, deadline),
                deadline);
    }

    /** As {@link #transferLeadership}, but fails when this node does not lead. */
    public CompletableFuture<Void> transferFromHere(String to, Deadline deadline) {
        Member member = members.find(to);
        if (member == null) {
            return CompletableFuture.failedFuture(
                    FailureException.unavailable(Cause.TRANSFER_FAILED, "no member has the id " + to));
        } else if (to.equals(context.self())) {
            if (isLeader()) {
                context.placement().hold();
            }
            return CompletableFuture.completedFuture(null);
        }
        return transfer.start(member.raft(), half(deadline), deadline).whenComplete((done, failure) -> hold(member));
    }

    /** Asks a member for a transfer to itself. That has no other effect than its hold, and none unless the member leads. */
    private void hold(Member member) {
        byte[] id = member.id().getBytes(StandardCharsets.UTF_8);
        Deadline deadline = Deadline.after(LeaderPlacement.FIRST_PROBATION, context.scheduler());
        context.transport().ask(member.raft(), PeerRequest.Kind.TRANSFER, id, deadline);
    }

    /**
     * Hands over if a voter with a higher priority is due. The leader has to call this with each status.
     *
     * @param patience the election timeout
     */
    public void placeLeader(ClusterStatus status, Duration patience) {
        MemberView chosen = context.placement().choose(status);
        if (chosen == null) {
            return;
        }
        Member to = chosen.member();
        LOG.info("{} is to lead, as it has the higher priority {}", to.id(), chosen.priority());
        Deadline deadline = Deadline.after(patience.multipliedBy(4), context.scheduler());
        transfer.offer(to.raft(), patience, deadline).whenComplete((hasBegun, failure) -> {
            if (failure != null || (hasBegun && !to.id().equals(leader()))) {
                context.placement().failed(to.id());
                String why = failure == null
                        ? "another member was elected"
                        : Threads.unwrap(failure).getMessage();
                LOG.warn("{} has not taken over the leadership: {}", to.id(), why);
            }
        });
    }

    /**
     * Transfers the leadership to another voter, if this node leads and there are other members.
     *
     * @param patience how long the entries in flight may take before the transfer begins
     */
    public CompletableFuture<Void> handOverLeadership(Duration patience, Deadline deadline) {
        if (!isLeader() || members.list().size() < 2) {
            return CompletableFuture.completedFuture(null);
        }
        return findSuccessor(deadline).thenCompose(to -> transfer.start(to, patience, deadline));
    }

    /**
     * The same for a leader whose disk fails: also while the voters change.
     *
     * @param to null for the best voter that answers
     */
    public CompletableFuture<Void> abdicate(@Nullable Member to, Duration patience, Deadline deadline) {
        long term = term();
        CompletableFuture<@Nullable Address> successor =
                to == null ? findSuccessor(deadline) : CompletableFuture.completedFuture(to.raft());
        return successor.thenCompose(peer -> transfer.force(peer, term, patience, deadline));
    }

    private CompletableFuture<@Nullable Address> findSuccessor(Deadline deadline) {
        return Deadline.after(half(deadline), context.scheduler()) // a member may be down
                .bound(context.ask(), () -> FailureException.unknown("a member does not answer"))
                .<@Nullable Address>handle((status, late) -> late == null ? successor(status) : null);
    }

    private static Duration half(Deadline deadline) {
        return Duration.ofMillis(deadline.remainingMillis() / 2);
    }

    /**
     * JRaft would choose by the log alone, and while nothing is written a member that has stopped has as much as the others. It still
     * does for null, where no voter has responded in time.
     */
    static @Nullable Address successor(ClusterStatus status) {
        MemberView best = Fitness.successor(status);
        return best == null ? null : best.member().raft();
    }

    /**
     * Adds a member.
     *
     * @param member its id, and the addresses at which it will be reached
     * @param observer whether it never votes
     * @return completes when it may join; it is a learner until it has caught up. Fails with
     *     a {@link MemberRefusal} when the cluster refuses, with {@link Failure.Unavailable} when nothing was
     *     changed, and with {@link Failure.Unknown} when the outcome is not known, at the latest at the
     *     deadline
     */
    public CompletableFuture<Void> addMember(Member member, boolean observer, Deadline deadline) {
        io.trivet.statemachine.command.Member added = Members.unjoined(member).observing(observer);
        Supplier<CompletableFuture<Void>> add = () -> change(
                PeerRequest.Kind.ADD_MEMBER, PeerCodec.encode(added), () -> addFromHere(added, deadline), deadline);
        return observer ? withObservers(add, deadline) : add.get();
    }

    /** A leader of an older build would add an observer as a voter, so that is found out before it is asked. */
    private CompletableFuture<Void> withObservers(Supplier<CompletableFuture<Void>> change, Deadline deadline) {
        return level.require(Level.THIRD_RELEASE, deadline).thenCompose(understood -> change.get());
    }

    /**
     * Has a member observe from now on, or vote.
     *
     * @return completes when it does; fails as {@link #addMember}
     */
    public CompletableFuture<Void> observe(String id, boolean observes, Deadline deadline) {
        return withObservers(
                () -> change(
                        observes ? PeerRequest.Kind.DEMOTE_MEMBER : PeerRequest.Kind.PROMOTE_MEMBER,
                        id.getBytes(StandardCharsets.UTF_8),
                        () -> observeFromHere(id, observes, deadline),
                        deadline),
                deadline);
    }

    /** As {@link #observe}, but fails when this node does not lead. */
    public CompletableFuture<Void> observeFromHere(String id, boolean observes, Deadline deadline) {
        return withObservers(() -> changes.observe(id, observes, deadline), deadline);
    }

    /**
     * Removes a member for ever.
     *
     * @return completes when it does not vote any more; fails as {@link #addMember}
     */
    public CompletableFuture<Void> removeMember(String id, Deadline deadline) {
        return change(
                PeerRequest.Kind.REMOVE_MEMBER,
                id.getBytes(StandardCharsets.UTF_8),
                () -> changes.remove(id, deadline),
                deadline);
    }

    /** As {@link #addMember}, but fails when this node does not lead. */
    public CompletableFuture<Void> addFromHere(io.trivet.statemachine.command.Member member, Deadline deadline) {
        return member.observer()
                ? withObservers(() -> changes.add(member, deadline), deadline)
                : changes.add(member, deadline);
    }

    /** As {@link #removeMember}, but fails when this node does not lead. */
    public CompletableFuture<Void> removeFromHere(String id, Deadline deadline) {
        return changes.remove(id, deadline);
    }

    /** Changes the members, if this node leads. */
    public MemberChanges changes() {
        return changes;
    }

    private CompletableFuture<Void> change(
            PeerRequest.Kind kind, byte[] body, Supplier<CompletableFuture<Void>> here, Deadline deadline) {
        return deadline.bound(
                byLeader(kind, body, here, deadline),
                () -> FailureException.unknown("the deadline passed before the members were changed"));
    }

    /** @param here what to do if this node leads */
    private CompletableFuture<Void> byLeader(
            PeerRequest.Kind kind, byte[] body, Supplier<CompletableFuture<Void>> here, Deadline deadline) {
        Address leader = context.raftState().leader();
        if (leader == null || !members.has(leader)) {
            return CompletableFuture.failedFuture(FailureException.noLeader("the cluster has no leader now"));
        }
        return leader.equals(context.node().self())
                ? here.get()
                : context.transport().ask(leader, kind, body, deadline).thenAccept(ClusterAdmin::requireAgreed);
    }

    private static void requireAgreed(PeerResponse response) {
        if (response.result() == PeerResponse.Result.REFUSED
                && response.reason().isEmpty()) {
            throw FailureException.noLeader("the leader refused: " + response.message());
        } else if (response.result() == PeerResponse.Result.REFUSED) {
            throw MemberRefusal.valueOf(response.reason()).because(response.message());
        }
    }
}
