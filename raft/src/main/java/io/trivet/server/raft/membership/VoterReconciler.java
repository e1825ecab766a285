package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.node.Reconfigurable;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings JRaft's configuration in line with the members in the log. The leader adds or removes one voter at a time, so
 * that any two quorums overlap (Ongaro's dissertation, 4.1). A new member receives the log without a vote until it has
 * caught up (4.2.1); JRaft takes care of that. If a leader dies halfway, the next one does the rest. A member without
 * an instance has no place in the configuration.
 *
 * <p>No configuration gives a member its vote after the entry that removes or demotes it: a removed node exits, and the quorum would
 * lack it for good. JRaft appends that configuration whenever the member has caught up. So each change of the members goes through
 * {@link #propose}, which ends the catch-up first.
 *
 * <p>Observers are JRaft's learners. One that gets a vote, or loses it, is first removed and then added again: if both
 * happened in one step, JRaft would stop the replication to it.
 *
 * <p>Works on a thread of its own: JRaft takes its lock for every call made here, and holds it while it connects to a
 * new voter, for a second if nothing responds. All writes and reads wait for that lock too, so a member is added as a
 * voter only if it has just responded.
 */
public final class VoterReconciler implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);
    private static final Duration PROPOSAL = Duration.ofSeconds(5);
    private static final Duration DRAIN = Duration.ofSeconds(2);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(5);

    /** For an entry whose outcome matters for as long as it is in flight. Raft ends that when its leader steps down. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(365);

    /** A new voter may lack at most this many entries, and at most 1/MARGIN_PART of the log. */
    private static final int MAX_MARGIN = 1_000;

    private static final int MARGIN_PART = 10;

    private final Scheduler scheduler;
    private final Reconfigurable node;
    private final MemberSource source;
    private final Leadership leadership;
    private final LeaderDrain drain;
    private final Proposer proposer;
    private final Executor thread;

    private volatile @Nullable Electorate electorate;
    private CompletableFuture<Void> step = CompletableFuture.completedFuture(null);
    private @Nullable Member newVoter;
    private boolean isStepCancelled;

    /** The lists of members that are in flight. */
    private final List<Membership> proposed = new ArrayList<>();

    private CompletableFuture<?> reminder = CompletableFuture.completedFuture(null);
    private long retryAt;
    private String lastWarning = "";

    /** @param thread runs everything here, {@link #run} included */
    public VoterReconciler(
            Scheduler scheduler,
            Reconfigurable node,
            MemberSource source,
            Leadership leadership,
            LeaderDrain drain,
            Proposer proposer,
            Executor thread) {
        this.scheduler = scheduler;
        this.node = node;
        this.source = source;
        this.leadership = leadership;
        this.drain = drain;
        this.proposer = proposer;
        this.thread = thread;
        this.retryAt = scheduler.nanoTime();
    }

    /**
     * The voters in JRaft's current configuration. Waits for JRaft's lock.
     *
     * @throws FailureException when this node does not lead
     */
    Set<Address> currentVoters() {
        return node.configured(false);
    }

    /** The voters of the log's last configuration, with those that it is removing. Waits for JRaft's lock. */
    Set<Address> currentAndLeavingVoters() {
        return new HashSet<>(node.voters().all());
    }

    /**
     * Whether Raft counts on the node at an address, or is about to. Otherwise the configuration without it precedes any entry that this leader
     * appends from now on, and is committed before that. Called on the thread, as {@link #currentVoters}.
     */
    boolean countsOn(Address peer) {
        return (newVoter != null && Members.raft(newVoter).equals(peer))
                || node.voters().all().contains(peer)
                || node.configured(true).contains(peer);
    }

    /**
     * The voters of a term that this node leads; null for any other term, and for a moment after the election. Does not block.
     *
     * <p>They may be one change behind, or ahead of, the committed configuration. Never two, as they are read again after each change.
     * So a quorum of them shares a voter with each quorum that can elect a leader.
     */
    public @Nullable Electorate electorate(long term) {
        Electorate known = electorate;
        return known != null && known.term() == term ? known : null;
    }

    /**
     * Updates the {@link #electorate} and returns the voters; null unless this node is an established leader. Has to run on the thread
     * after each election, as reads wait for it.
     */
    public @Nullable Set<Address> countVoters() {
        long term = leadership.leadingTerm();
        Set<Address> voters;
        try {
            voters = leadership.isEstablished() ? currentVoters() : null;
        } catch (FailureException e) {
            voters = null;
        }
        electorate = voters == null ? null : Electorate.of(term, node.self(), voters, source.current());
        return voters;
    }

    /**
     * Appends the entry with the next members. Until it is applied or lost, a member that is no voter there gets no vote.
     *
     * @return as {@link Proposer#proposeHere}
     */
    CompletableFuture<Outcome> propose(Membership next, Deadline deadline) {
        return deadline.bound(
                CompletableFuture.completedFuture(next).thenComposeAsync(this::append, thread),
                () -> FailureException.unknown("the change of the members was not committed in time"));
    }

    private CompletableFuture<Outcome> append(Membership next) {
        if (newVoter != null && !isVoter(next, newVoter)) {
            isStepCancelled |= node.cancelCatchUp(Members.raft(newVoter));
        }
        CompletableFuture<Outcome> outcome =
                proposer.proposeHere(new Command.ChangeMembers(next), Deadline.after(NO_TIMEOUT, scheduler));
        proposed.add(next);
        outcome.whenCompleteAsync((applied, lost) -> proposed.remove(next), thread);
        return outcome;
    }

    private static boolean isVoter(Membership members, Member member) {
        return members.members().stream()
                .anyMatch(listed -> listed.instance().equals(member.instance()) && !listed.observer());
    }

    /** Compares JRaft's configuration with the members in the log, and adds or removes one voter if they differ. */
    @Override
    public void run() {
        long term = leadership.leadingTerm();
        Set<Address> voters = countVoters();
        if (voters != null && !step.isDone()) {
            remind();
        } else if (voters != null) {
            try {
                if (scheduler.nanoTime() - retryAt >= 0) {
                    CompletableFuture<Void> next = next(source.current(), voters, term);
                    if (next == null) {
                        lastWarning = "";
                    } else {
                        begin(next);
                    }
                }
            } catch (FailureException e) {
                LOG.debug("the members are left to the next leader: {}", e.getMessage());
            }
        }
    }

    /**
     * Appends a no-op entry if a new voter has the whole log but no vote yet. JRaft checks whether it has caught up
     * when it acknowledges entries, and misses an acknowledgement that arrives before JRaft waits for it. In an idle
     * cluster no other would follow. A voter that lacks entries will acknowledge those, and more entries could get the
     * log compacted under it.
     */
    private void remind() {
        if (newVoter != null && reminder.isDone() && source.statusOf(newVoter).appliedIndex() >= node.lastIndex()) {
            reminder = proposer.proposeHere(new Command.Compact(0), Deadline.after(PROPOSAL, scheduler));
        }
    }

    /**
     * Removes the vote of a peer that is no member in the log any more.
     *
     * @return completes when that is committed; fails with {@link Failure.Unknown} when it is left to the next
     *     leader
     */
    CompletableFuture<Void> ensureRemoved(Address peer) {
        CompletableFuture<Void> removed = new CompletableFuture<>();
        thread.execute(() -> ensureRemoved(peer, removed));
        return removed;
    }

    private void ensureRemoved(Address peer, CompletableFuture<Void> removed) {
        if (!step.isDone()) {
            step.whenComplete((done, failure) -> thread.execute(() -> ensureRemoved(peer, removed)));
            return;
        }
        try {
            // A leader that has removed its own vote does not lead any more.
            if ((peer.equals(node.self()) && !leadership.hasVote(peer))
                    || !currentVoters().contains(peer)) {
                removed.complete(null);
                return;
            }
            begin(removeVoter(peer));
        } catch (RuntimeException | Error e) {
            removed.completeExceptionally(FailureException.unknown(
                    "the removal is in the log, but the vote is not taken: " + e.getMessage()));
            return;
        }
        step.whenComplete((done, failure) -> {
            if (failure == null) {
                removed.complete(null);
            } else {
                removed.completeExceptionally(failure);
            }
        });
    }

    /**
     * Makes sure that a peer which the log lists as a voter gets its vote.
     *
     * @return completes when that is committed; fails with {@link Failure.Unknown} when it has not happened yet
     */
    CompletableFuture<Void> ensureVotes(Address peer) {
        CompletableFuture<Void> given = new CompletableFuture<>();
        thread.execute(() -> ensureVotes(peer, given));
        return given;
    }

    private void ensureVotes(Address peer, CompletableFuture<Void> given) {
        run();
        if (!step.isDone()) {
            step.whenComplete((done, failure) -> thread.execute(() -> ensureVotes(peer, given)));
        } else if (votes(peer)) {
            given.complete(null);
        } else {
            given.completeExceptionally(FailureException.unknown(
                    "it is to vote, but does not yet" + (lastWarning.isEmpty() ? "" : ": " + lastWarning)));
        }
    }

    private boolean votes(Address peer) {
        try {
            return currentVoters().contains(peer);
        } catch (FailureException e) {
            return false;
        }
    }

    private void begin(CompletableFuture<Void> next) {
        step = next.whenCompleteAsync(this::stepCompleted, thread);
    }

    private void stepCompleted(@Nullable Void done, @Nullable Throwable failure) {
        Throwable problem = isStepCancelled ? null : failure;
        isStepCancelled = false;
        newVoter = null;
        countVoters();
        if (problem != null) {
            retryAt = scheduler.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
        }
        warnOnce(problem == null ? "" : String.valueOf(Threads.unwrap(problem).getMessage()));
    }

    /** Logs one line for each new problem. */
    private void warnOnce(String now) {
        if (!now.isEmpty() && !now.equals(lastWarning)) {
            LOG.warn("the voters are not yet what the members are: {}", now);
        }
        lastWarning = now;
    }

    /**
     * Begins the next step; null when there is none.
     *
     * @param term the term that this node led before it read the members
     */
    private @Nullable CompletableFuture<Void> next(Membership members, Set<Address> voters, long term) {
        if (members.index() == 0) {
            return proposer.proposeHere(new Command.ChangeMembers(members), Deadline.after(PROPOSAL, scheduler))
                    .thenAccept(outcome -> {});
        }
        Set<Address> staleVoters = new HashSet<>(voters);
        Set<Address> observers = node.configured(true);
        Set<Address> staleObservers = new HashSet<>(observers);
        members.members().stream()
                .filter(member -> !member.instance().isEmpty())
                .forEach(member -> (member.observer() ? staleObservers : staleVoters).remove(Members.raft(member)));
        for (Address peer : staleVoters) {
            return removeVoter(peer);
        }
        for (Address peer : staleObservers) {
            return removeObserver(peer, members);
        }
        for (Member member : members.members()) {
            if (!member.instance().isEmpty()
                    && !(member.observer() ? observers : voters).contains(Members.raft(member))
                    && (member.observer() || mayGetVote(member))) {
                return member.observer() ? addObserver(member) : addVoter(member, term);
            }
        }
        return null;
    }

    private boolean mayGetVote(Member member) {
        return proposed.stream().allMatch(next -> isVoter(next, member))
                && source.statusOf(member).role() != Role.UNREACHABLE;
    }

    private CompletableFuture<Void> removeObserver(Address peer, Membership members) {
        String what = members.members().stream()
                .filter(member -> !member.observer() && Members.raft(member).equals(peer))
                .findAny()
                .map(promoted -> "preparing the observer " + promoted.id() + " for its vote")
                .orElse("removing the observer " + peer);
        return logged(what, node.removeObserver(peer));
    }

    private CompletableFuture<Void> addObserver(Member member) {
        return logged("adding the observer " + member.id(), node.addObserver(Members.raft(member)));
    }

    /** Removes a voter. A leader that removes itself drains its entries first, as it steps down at once. */
    private CompletableFuture<Void> removeVoter(Address peer) {
        return peer.equals(node.self()) ? drain.stepDown(DRAIN, thread, () -> takeVote(peer)) : takeVote(peer);
    }

    private CompletableFuture<Void> takeVote(Address peer) {
        return logged("taking the vote of " + peer, node.removeVoter(peer));
    }

    private CompletableFuture<Void> addVoter(Member member, long term) {
        newVoter = member;
        // While the log is short, JRaft's margin is all of it. The vote of a member without any data would count at
        // once: a leader that was alone could commit nothing until the other has received everything.
        int margin = (int) Math.min(MAX_MARGIN, node.lastIndex() / MARGIN_PART);
        return logged("giving " + member.id() + " a vote", node.addVoter(Members.raft(member), margin, term));
    }

    private static CompletableFuture<Void> logged(String what, CompletableFuture<Void> change) {
        return change.handle((done, failure) -> {
            if (failure != null) {
                throw FailureException.unknown(
                        what + " did not succeed: " + Threads.unwrap(failure).getMessage());
            }
            LOG.info("done: {}", what);
            return null;
        });
    }
}
