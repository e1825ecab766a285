package io.trivet.server.raft.admin;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.LeaderPlacement;
import io.trivet.server.raft.leader.LeadershipTransfer;
import io.trivet.server.raft.membership.MemberChanges;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.AdminRequest;
import io.trivet.server.raft.peer.MemberRefusal;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.TokenVersion;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Routes an operator's {@link AdminRequest} to the leader, and carries it out if this node leads. Thread-safe; no method blocks. Futures
 * complete on threads that must not be blocked.
 */
public final class AdminRouter {
    private final RaftContext context;
    private final Members members;
    private final Store store;
    private final MemberChanges changes;
    private final LeadershipTransfer transfer;

    AdminRouter(RaftContext context, Store store, MemberChanges changes, LeadershipTransfer transfer) {
        this.context = context;
        this.members = context.members();
        this.store = store;
        this.changes = changes;
        this.transfer = transfer;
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
        } else if (!context.node().isLeader()) {
            return CompletableFuture.failedFuture(FailureException.noLeader("this node does not lead"));
        } else if (to.equals(context.self())) {
            context.placement().hold();
            return CompletableFuture.completedFuture(null);
        }
        return transfer.start(member.raft(), deadline.halfRemaining(), deadline)
                .whenComplete((done, failure) -> hold(member));
    }

    /**
     * Asks a member to transfer the leadership to itself. That only starts its hold, and has no effect unless the
     * member leads.
     */
    private void hold(Member member) {
        Deadline deadline = Deadline.after(LeaderPlacement.FIRST_PROBATION, context.scheduler());
        send(member.raft(), AdminRequest.of(Kind.TRANSFER, TokenVersion.ROOT, member.id()), deadline);
    }

    /**
     * Adds a member.
     *
     * @param member its id, and the addresses at which it will be reached
     * @param observer whether it never votes
     * @param token the client's token, which the leader checks once more; null without one
     * @return completes when it may join; it is a learner until it has caught up. Fails with
     *     a {@link MemberRefusal} when the cluster refuses, with {@link Failure.Unavailable} when nothing was
     *     changed, and with {@link Failure.Unknown} when the outcome is not known, at the latest at the
     *     deadline
     */
    public CompletableFuture<Void> addMember(
            Member member, boolean observer, @Nullable TokenVersion token, Deadline deadline) {
        byte[] added = PeerCodec.encode(Members.unjoined(member).observing(observer));
        return change(new AdminRequest(Kind.ADD_MEMBER, token, added), deadline);
    }

    /** Makes a member an observer, or a voter. Completes when it is one; otherwise like {@link #addMember}. */
    public CompletableFuture<Void> observe(
            String id, boolean observes, @Nullable TokenVersion token, Deadline deadline) {
        Kind kind = observes ? Kind.DEMOTE_MEMBER : Kind.PROMOTE_MEMBER;
        return change(AdminRequest.of(kind, token, id), deadline);
    }

    /** Changes a member's client address; otherwise like {@link #addMember}. */
    public CompletableFuture<Void> updateMember(
            String id, Address http, @Nullable TokenVersion token, Deadline deadline) {
        byte[] updated = PeerCodec.encode(new io.trivet.statemachine.command.Member(id, "", "", http.toString()));
        return change(new AdminRequest(Kind.UPDATE_MEMBER, token, updated), deadline);
    }

    /** Removes a member permanently. Completes when it no longer votes; otherwise like {@link #addMember}. */
    public CompletableFuture<Void> removeMember(String id, @Nullable TokenVersion token, Deadline deadline) {
        return change(AdminRequest.of(Kind.REMOVE_MEMBER, token, id), deadline);
    }

    private CompletableFuture<Void> change(AdminRequest request, Deadline deadline) {
        return deadline.bound(
                byLeader(request, deadline),
                () -> FailureException.unknown("the deadline passed before the members were changed"));
    }

    private CompletableFuture<Void> byLeader(AdminRequest request, Deadline deadline) {
        Address leader = context.raftState().leader();
        if (leader == null || !members.has(leader)) {
            return CompletableFuture.failedFuture(FailureException.noLeader("the cluster has no leader now"));
        }
        return leader.equals(context.node().self())
                ? execute(request, deadline)
                : send(leader, request, deadline).thenAccept(AdminRouter::requireAgreed);
    }

    private CompletableFuture<PeerResponse> send(Address to, AdminRequest request, Deadline deadline) {
        return context.transport().ask(to, Kind.ADMINISTER, PeerCodec.encode(request), deadline);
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
                    changes.observe(id, request.kind() == Kind.DEMOTE_MEMBER, deadline);
                case ADD_MEMBER -> changes.add(PeerCodec.decodeMember(request.body()), deadline);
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

    /**
     * Checks the token again, as the node that has checked the client may lag. An established leader's store has every
     * acknowledged change.
     */
    private void requireToken(@Nullable TokenVersion token) {
        if (TokenVersion.ROOT.equals(token)) {
            return;
        } else if (!context.leadership().isEstablished()) {
            throw FailureException.noLeader("this node does not lead");
        } else if (!store.accounts().allow(token, store.time())) {
            throw FailureException.tokenInvalidated();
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
