package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.Settings;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.MemberRefusal;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes the members, on the leader: decides whether a change is allowed, and then proposes the log entry with the new
 * members. {@link VoterReconciler} does the rest, on whichever node leads by then.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class MemberChanges {
    private final Members members;
    private final ClusterLevel level;
    private final VoterReconciler reconciler;
    private final Supplier<CompletableFuture<ClusterStatus>> probe;
    private final Executor thread;

    /** @param thread the reconciler's thread, which JRaft may block */
    public MemberChanges(
            Members members,
            ClusterLevel level,
            VoterReconciler reconciler,
            Supplier<CompletableFuture<ClusterStatus>> probe,
            Executor thread) {
        this.members = members;
        this.level = level;
        this.reconciler = reconciler;
        this.probe = probe;
        this.thread = thread;
    }

    /**
     * Adds a member, which becomes a voter once its node runs and has caught up.
     *
     * @return completes when the change is committed; fails with a {@link MemberRefusal} when it is refused, and
     *     otherwise as {@link ReplicatedLog#propose}
     */
    public CompletableFuture<Void> add(Member added, Deadline deadline) {
        return decide(now -> {
            requireFewer(now, added.observer());
            requireNoOtherChange(now, "");
            for (Member member : now.members()) {
                requireDifferent(member, added);
            }
            List<Member> next = new ArrayList<>(now.members());
            next.add(added.joined(""));
            return requireQuorum(reconciler.currentVoters(), added.observer() ? 0 : 1)
                    .thenCompose(live -> change(new Membership(now.index(), next, now.removed()), deadline));
        });
    }

    private static void requireFewer(Membership now, boolean observers) {
        long there = now.members().stream()
                .filter(member -> member.observer() == observers)
                .count();
        int max = observers ? Settings.MAX_OBSERVERS : Settings.MAX_MEMBERS;
        if (there >= max) {
            throw MemberRefusal.TOO_MANY_MEMBERS.because(
                    "a cluster has at most " + max + (observers ? " observers" : " members that vote"));
        }
    }

    private static void requireDifferent(Member member, Member added) {
        if (member.id().equals(added.id())) {
            throw MemberRefusal.MEMBER_EXISTS.because("there is a member " + added.id() + " already");
        } else if (member.raft().equals(added.raft()) || member.http().equals(added.http())) {
            throw MemberRefusal.ADDRESS_TAKEN.because(member.id() + " has one of these addresses already");
        }
    }

    private static Member named(String id, Membership now) {
        Member member = now.member(id);
        if (member == null) {
            throw MemberRefusal.UNKNOWN_MEMBER.because("there is no member " + id);
        }
        return member;
    }

    /**
     * Changes a member's client address. No vote changes, so this need not wait for other changes.
     *
     * @return as {@link #add}
     */
    public CompletableFuture<Void> update(String id, String http, Deadline deadline) {
        return decide(now -> {
            Member member = named(id, now);
            if (member.http().equals(http)) {
                return CompletableFuture.completedFuture(null);
            }
            for (Member any : now.members()) {
                if (any.http().equals(http) || any.raft().equals(http)) {
                    throw MemberRefusal.ADDRESS_TAKEN.because(any.id() + " has this address already");
                }
            }
            List<Member> next = new ArrayList<>(now.members());
            next.set(next.indexOf(member), new Member(id, member.instance(), member.raft(), http, member.observer()));
            return change(new Membership(now.index(), next, now.removed()), deadline);
        });
    }

    /**
     * Removes a member permanently; its data directory cannot come back.
     *
     * @return completes when it does not vote any more; fails as {@link #add}
     */
    public CompletableFuture<Void> remove(String id, Deadline deadline) {
        return decide(now -> {
            Member leaving = named(id, now);
            requireNoOtherChange(now, id);
            List<Member> next = new ArrayList<>(now.members());
            next.remove(leaving);
            List<String> removed = new ArrayList<>(now.removed());
            if (!leaving.instance().isEmpty()) {
                removed.add(leaving.instance());
            }
            Address peer = Members.raft(leaving);
            Set<Address> staying = reconciler.currentVoters();
            staying.remove(peer);
            return requireQuorum(staying, 0)
                    .thenCompose(live -> change(new Membership(now.index(), next, removed), deadline))
                    .thenCompose(done -> reconciler.ensureRemoved(peer));
        });
    }

    /**
     * Removes a member's instance permanently, and keeps the member for the next one that {@linkplain #join joins}.
     *
     * @param lost the member as the caller saw it; nothing changes if it differs by now
     * @param decided runs after all checks and before the entry is proposed; may still refuse
     * @return as {@link #add}
     */
    public CompletableFuture<Void> vacate(Member lost, Runnable decided, Deadline deadline) {
        return decide(now -> {
            if (!now.members().contains(lost)) {
                throw MemberRefusal.CHANGE_UNDER_WAY.because("another change came first");
            }
            requireNoOtherChange(now, lost.id());
            List<Member> next = new ArrayList<>(now.members());
            next.set(next.indexOf(lost), lost.joined(""));
            List<String> removed = new ArrayList<>(now.removed());
            removed.add(lost.instance());
            // The lost voter still counts for this entry.
            return requireQuorum(reconciler.currentVoters(), 0)
                    .thenRun(decided)
                    .thenCompose(live -> change(new Membership(now.index(), next, removed), deadline));
        });
    }

    /**
     * Makes a member an observer, or a voter.
     *
     * @return completes when it is one; fails as {@link #add}
     */
    public CompletableFuture<Void> observe(String id, boolean observes, Deadline deadline) {
        return decide(now -> {
            Member member = named(id, now);
            requireNoOtherChange(now, id);
            Address peer = Members.raft(member);
            CompletableFuture<Void> changed = CompletableFuture.completedFuture(null);
            if (member.observer() != observes) {
                requireFewer(now, observes);
                List<Member> next = new ArrayList<>(now.members());
                next.set(next.indexOf(member), member.observing(observes));
                Set<Address> voting = reconciler.currentVoters();
                voting.remove(peer);
                changed = requireQuorum(voting, observes ? 0 : 1)
                        .thenCompose(live -> change(new Membership(now.index(), next, now.removed()), deadline));
            }
            return member.instance().isEmpty()
                    ? changed
                    : changed.thenCompose(
                            done -> observes ? reconciler.ensureRemoved(peer) : reconciler.ensureVotes(peer));
        });
    }

    /**
     * Accepts a node with an empty data directory as the member with its id. Does nothing if that has already happened.
     */
    public CompletableFuture<Void> join(Newcomer asking, Deadline deadline) {
        NodeIdentity newcomer = asking.identity();
        return decide(now -> {
            requireLevel(asking);
            Member member = named(newcomer.nodeId(), now);
            if (member.instance().equals(newcomer.instance())) {
                return CompletableFuture.completedFuture(null);
            } else if (!member.instance().isEmpty() || now.removed().contains(newcomer.instance())) {
                throw MemberRefusal.MEMBER_EXISTS.because(
                        newcomer.nodeId() + " is a member with another data directory");
            } else if (reconciler.countsOn(Members.raft(member))) {
                throw MemberRefusal.CHANGE_UNDER_WAY.because(
                        "the earlier instance of " + member.id() + " is just losing its vote");
            }
            List<Member> next = new ArrayList<>(now.members());
            next.set(next.indexOf(member), member.joined(newcomer.instance()));
            return change(new Membership(now.index(), next, now.removed()), deadline);
        });
    }

    /** Refuses a newcomer that could not read the log. */
    public void requireLevel(Newcomer asking) {
        if (asking.level() < level.current()) {
            throw MemberRefusal.NODE_TOO_OLD.because(asking.identity().nodeId() + " cannot join: the cluster has level "
                    + level.current() + ", and its build understands up to " + asking.level() + "; upgrade it");
        }
    }

    /** Decides on a change of the current members; fails when this node does not lead. */
    private CompletableFuture<Void> decide(Function<Membership, CompletableFuture<Void>> decision) {
        return CompletableFuture.supplyAsync(this::standing, thread).thenComposeAsync(decision, thread);
    }

    private Membership standing() {
        if (!level.mayAppend()) {
            throw FailureException.noLeader("this node does not lead");
        }
        Membership now = members.current();
        if (now.index() == 0) {
            throw MemberRefusal.CHANGE_UNDER_WAY.because("the cluster is just being formed");
        }
        return now;
    }

    /** @param except a member that may still be about to get or lose its vote */
    private void requireNoOtherChange(Membership now, String except) {
        Set<Address> voting = reconciler.currentVoters();
        Set<Address> leaving = reconciler.currentAndLeavingVoters();
        for (Member member : now.members()) {
            if (member.observer() && !member.id().equals(except)) {
                continue;
            }
            leaving.remove(Members.raft(member));
            boolean keepsVote =
                    voting.contains(Members.raft(member)) && !member.instance().isEmpty();
            if (!keepsVote && !member.id().equals(except)) {
                throw MemberRefusal.CHANGE_UNDER_WAY.because(
                        member.id() + " was added and has not caught up yet; wait for it, or remove it");
            }
        }
        if (!leaving.isEmpty()) {
            throw MemberRefusal.CHANGE_UNDER_WAY.because("a member is just losing its vote");
        }
    }

    /**
     * Refuses a change that would cost the cluster its quorum: a quorum of the future voters must be able to acknowledge entries now.
     *
     * @param voting those that vote now and will still do so
     * @param added how many new voters there will be; they need not respond yet
     */
    private CompletableFuture<Void> requireQuorum(Set<Address> voting, int added) {
        return probe.get().thenAccept(status -> {
            long live = status.members().stream()
                    .filter(view -> view.status().canAcknowledge())
                    .filter(view -> voting.contains(view.member().raft()))
                    .count();
            int all = voting.size() + added;
            if (live + added < all / 2 + 1) {
                throw MemberRefusal.QUORUM_AT_RISK.because("of the " + all + " members there would be, only "
                        + (live + added) + " respond and can store writes, which is no quorum of them");
            }
        });
    }

    private CompletableFuture<Void> change(Membership next, Deadline deadline) {
        return reconciler.propose(next, deadline).thenAccept(outcome -> {
            if (outcome instanceof Outcome.MembersChanged changed && !changed.changed()) {
                throw MemberRefusal.CHANGE_UNDER_WAY.because("another change came first");
            }
        });
    }
}
