package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.AdminRequest;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberRefusal;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.io.IOException;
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
    private final Store store;

    /** @param thread for calls that JRaft may block */
    public ClusterAdmin(RaftContext context, ClusterLevel level, Store store, Proposer proposer, TimerThread thread) {
        this.context = context;
        this.members = context.members();
        this.level = level;
        this.store = store;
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
     * @param token the client's, which the leader checks once more; null without one
     * @return completes when that member leads, or another one in its place; fails with {@link Failure.Unavailable}
     *     when the leadership does not change, and with {@link Failure.Unknown} at the deadline
     */
    public CompletableFuture<Void> transferLeadership(String to, @Nullable TokenVersion token, Deadline deadline) {
        return byLeader(AdminRequest.of(Kind.TRANSFER, token, to), deadline);
    }

    private CompletableFuture<Void> transferFromHere(String to, Deadline deadline) {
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
        Deadline deadline = Deadline.after(LeaderPlacement.FIRST_PROBATION, context.scheduler());
        send(member.raft(), AdminRequest.of(Kind.TRANSFER, TokenVersion.ROOT, member.id()), deadline);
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

    /** Hands over if no quorum can connect to this node. The leader has to call this with each status. */
    public void leaveIfCutOff(LeaderAccess access, ClusterStatus status, Duration electionTimeout) {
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
     * @param patience how long the entries in flight may take before the transfer begins
     */
    public CompletableFuture<Void> handOverLeadership(Duration patience, Deadline deadline) {
        if (!isLeader() || members.list().size() < 2) {
            return CompletableFuture.completedFuture(null);
        }
        return findSuccessor(deadline).thenCompose(to -> transfer.start(to, patience, deadline));
    }

    /**
     * Transfers the leadership of a node that cannot do its work, also while the voters change.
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
     * @param token as in {@link #transferLeadership}
     * @return completes when it may join; it is a learner until it has caught up. Fails with
     *     a {@link MemberRefusal} when the cluster refuses, with {@link Failure.Unavailable} when nothing was
     *     changed, and with {@link Failure.Unknown} when the outcome is not known, at the latest at the
     *     deadline
     */
    public CompletableFuture<Void> addMember(
            Member member, boolean observer, @Nullable TokenVersion token, Deadline deadline) {
        byte[] added = PeerCodec.encode(Members.unjoined(member).observing(observer));
        return change(
                new AdminRequest(Kind.ADD_MEMBER, token, added),
                observer ? Level.THIRD_RELEASE : Level.OLDEST,
                deadline);
    }

    /** Has a member observe from now on, or vote. Completes when it does; otherwise as {@link #addMember}. */
    public CompletableFuture<Void> observe(
            String id, boolean observes, @Nullable TokenVersion token, Deadline deadline) {
        Kind kind = observes ? Kind.DEMOTE_MEMBER : Kind.PROMOTE_MEMBER;
        return change(AdminRequest.of(kind, token, id), Level.THIRD_RELEASE, deadline);
    }

    /** Gives a member another address for clients; otherwise as {@link #addMember}. */
    public CompletableFuture<Void> updateMember(
            String id, Address http, @Nullable TokenVersion token, Deadline deadline) {
        byte[] updated = PeerCodec.encode(new io.trivet.statemachine.command.Member(id, "", "", http.toString()));
        return change(new AdminRequest(Kind.UPDATE_MEMBER, token, updated), Level.NINTH_RELEASE, deadline);
    }

    /** Removes a member for ever. Completes when it does not vote any more; otherwise as {@link #addMember}. */
    public CompletableFuture<Void> removeMember(String id, @Nullable TokenVersion token, Deadline deadline) {
        return change(AdminRequest.of(Kind.REMOVE_MEMBER, token, id), Level.OLDEST, deadline);
    }

    /** Changes the members, if this node leads. */
    public MemberChanges changes() {
        return changes;
    }

    /** @param needed the level; a leader of an older build would add an observer as a voter, so it is not asked without that */
    private CompletableFuture<Void> change(AdminRequest request, int needed, Deadline deadline) {
        return withLevel(
                needed,
                deadline,
                () -> deadline.bound(
                        byLeader(request, deadline),
                        () -> FailureException.unknown("the deadline passed before the members were changed")));
    }

    private CompletableFuture<Void> withLevel(int needed, Deadline deadline, Supplier<CompletableFuture<Void>> change) {
        return level.require(needed, deadline).thenCompose(understood -> change.get());
    }

    private CompletableFuture<Void> byLeader(AdminRequest request, Deadline deadline) {
        Address leader = context.raftState().leader();
        if (leader == null || !members.has(leader)) {
            return CompletableFuture.failedFuture(FailureException.noLeader("the cluster has no leader now"));
        }
        return leader.equals(context.node().self())
                ? execute(request, deadline)
                : send(leader, request, deadline).thenAccept(ClusterAdmin::requireAgreed);
    }

    /** Older leaders know only the bare request. An update is sent once all members are new, perhaps before the level has risen. */
    private CompletableFuture<PeerResponse> send(Address to, AdminRequest request, Deadline deadline) {
        return level.current() >= Level.NINTH_RELEASE || request.kind() == Kind.UPDATE_MEMBER
                ? context.transport().ask(to, Kind.ADMINISTER, PeerCodec.encode(request), deadline)
                : context.transport().ask(to, request.kind(), request.body(), deadline);
    }

    /** Carries out a request that names no token. While older members may run, the sender's check of the client has to do. */
    public CompletableFuture<Void> executeBare(Kind kind, byte[] body, Deadline deadline) {
        TokenVersion token = level.current() < Level.NINTH_RELEASE ? TokenVersion.ROOT : null;
        return execute(new AdminRequest(kind, token, body), deadline);
    }

    /** Carries out a request of this node's client or of another member. Fails unless this node leads. */
    public CompletableFuture<Void> execute(AdminRequest request, Deadline deadline) {
        try {
            requireToken(request.token());
            String id = request.memberId();
            return switch (request.kind()) {
                case TRANSFER -> transferFromHere(id, deadline);
                case REMOVE_MEMBER -> changes.remove(id, deadline);
                case PROMOTE_MEMBER, DEMOTE_MEMBER ->
                    withLevel(
                            Level.THIRD_RELEASE,
                            deadline,
                            () -> changes.observe(id, request.kind() == Kind.DEMOTE_MEMBER, deadline));
                case ADD_MEMBER -> {
                    io.trivet.statemachine.command.Member added = PeerCodec.decodeMember(request.body());
                    yield withLevel(
                            added.observer() ? Level.THIRD_RELEASE : Level.OLDEST,
                            deadline,
                            () -> changes.add(added, deadline));
                }
                case UPDATE_MEMBER -> {
                    io.trivet.statemachine.command.Member updated = PeerCodec.decodeMember(request.body());
                    yield changes.update(updated.id(), updated.http(), deadline);
                }
                default -> throw new IOException(request.kind() + " changes no member and no leader");
            };
        } catch (IOException | FailureException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The node that has checked the client may be behind. An established leader's store has each change that was acknowledged. */
    private void requireToken(@Nullable TokenVersion token) {
        if (TokenVersion.ROOT.equals(token)) {
            return;
        } else if (!context.leadership().isEstablished()) {
            throw FailureException.noLeader("this node does not lead");
        } else if (!store.accounts().allow(token, store.time())) {
            throw FailureException.tokenEnded();
        }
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
