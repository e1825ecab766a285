package io.trivet.server.raft.election;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.PreVote;
import io.trivet.server.raft.node.Voter;
import io.trivet.server.raft.node.Voters;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Elects a leader as soon as one is missing: when the old leader's process has exited, when it has been silent for an
 * election timeout, and when members start while there is no leader. This node asks the other voters whether they would
 * vote for it (a pre-vote; Ongaro's dissertation, 9.6), and begins an election when a quorum would. It keeps asking, as they
 * may notice later. Voters that follow a leader refuse, so a node that alone has lost its connection, or was restarted alone,
 * disturbs no leader.
 *
 * <p>Raft is safe whenever an election begins, and the election itself is JRaft's. If none comes of this, JRaft's timer
 * starts the next ones, at random times. Everything but {@link #grants} runs on the timer's thread.
 */
final class EarlyElection {
    private static final long FIRST_PAUSE = Duration.ofMillis(10).toNanos();
    private static final long POLL_INTERVAL = Duration.ofMillis(20).toNanos();

    /** Less than {@link SupportedCandidate#HOLD}, so that a voter that supports this node keeps supporting it. */
    private static final long MAX_PAUSE = Duration.ofMillis(50).toNanos();

    /** The head start of each voter with a smaller address: enough for its pre-vote. */
    private static final long HEAD_START = Duration.ofMillis(15).toNanos();

    /** Runs tasks on one thread. */
    @FunctionalInterface
    interface Timer {
        void after(long nanos, Runnable task);
    }

    /** Whether the process of the leader of a term has exited. May block for a second. */
    @FunctionalInterface
    interface Check {
        boolean hasExited(Address leader, long term);
    }

    /**
     * A period without a leader.
     *
     * @param former the leader that has exited or is silent; null if this node knows of none
     * @param term the term that this node was in
     * @param since when it was noticed, by the monotonic clock
     */
    private record MissingLeader(@Nullable Address former, long term, long since) {}

    /** The pre-votes of one attempt. */
    private record Ballot(Voters voters, Set<Address> granted) {}

    private final Voter voter;
    private final Check check;
    private final SupportedCandidate supported;
    private final long limit;
    private final Timer timer;
    private final Scheduler scheduler;
    private volatile @Nullable MissingLeader current;

    /** @param limit how long to try, in nanoseconds */
    EarlyElection(
            Voter voter, Check check, SupportedCandidate supported, long limit, Timer timer, Scheduler scheduler) {
        this.voter = voter;
        this.check = check;
        this.supported = supported;
        this.limit = limit;
        this.timer = timer;
        this.scheduler = scheduler;
    }

    /** Called when this node starts to take part in Raft, or finds that there is no leader. */
    void started() {
        begin(new MissingLeader(null, voter.term(), scheduler.nanoTime()));
    }

    /** Called when the connection from the leader was closed. */
    void connectionLost() {
        Address leader = voter.leader();
        if (leader != null && !leader.equals(voter.self())) {
            pollExit(new MissingLeader(leader, voter.term(), scheduler.nanoTime()));
        }
    }

    /** Called when no leader has sent anything for an election timeout. */
    void leaderSilent() {
        long term = voter.term();
        Address leader = voter.leader();
        if (leader != null && !leader.equals(voter.self()) && !voter.hasLeaderContact()) {
            // First, as JRaft grants any number of pre-votes once it has no leader.
            begin(new MissingLeader(leader, term, scheduler.nanoTime()));
            voter.forgetLeader(term);
        }
    }

    /**
     * Polls whether the leader's process has exited, until a leader sends something again. On a busy machine the kernel
     * closes the listening socket later than the connections.
     */
    private void pollExit(MissingLeader suspected) {
        if (!isOpen(suspected)) {
            return;
        } else if (check.hasExited(Objects.requireNonNull(suspected.former()), suspected.term())) {
            begin(suspected);
        } else {
            timer.after(POLL_INTERVAL, () -> pollExit(suspected));
        }
    }

    private void begin(MissingLeader missing) {
        supported.begin(missing.term());
        current = missing;
        long first = voter.voters().all().stream()
                .filter(other -> !other.equals(missing.former()) && SupportedCandidate.precedes(other, voter.self()))
                .filter(voter::connect)
                .count();
        timer.after(first * HEAD_START, () -> campaign(missing, FIRST_PAUSE));
    }

    private void campaign(MissingLeader missing, long pause) {
        if (!missing.equals(current) || !isOpen(missing)) {
            return;
        }
        long term = voter.term();
        EntryId last = voter.lastEntry();
        Voters voters = voter.voters();
        if (last != null
                && voters.all().contains(voter.self())
                && !voter.receivesSnapshot()
                && supported.mayCampaign(term)) {
            ask(missing, term, last, voters);
        }
        timer.after(pause, () -> campaign(missing, Math.min(pause * 3 / 2, MAX_PAUSE)));
    }

    /**
     * Whether there is still no leader, as far as this node knows. The followers of a leader are in its term, so a later one
     * shows an election in progress, which another would abort. Members that start may be in any terms.
     */
    private boolean isOpen(MissingLeader missing) {
        return !voter.hasLeaderContact()
                && !isLeader()
                && (missing.former() == null || voter.term() == missing.term())
                && scheduler.nanoTime() - missing.since() < limit;
    }

    private boolean isLeader() {
        return voter.self().equals(voter.leader());
    }

    private void ask(MissingLeader missing, long term, EntryId last, Voters voters) {
        Ballot ballot = new Ballot(voters, new HashSet<>(Set.of(voter.self())));
        for (Address other : voters.all()) {
            if (!other.equals(voter.self())) { // the former leader too, which is also silent after it has stepped down
                voter.ask(
                        other,
                        term,
                        last,
                        response -> timer.after(0, () -> onResponse(missing, term, ballot, other, response)));
            }
        }
    }

    private void onResponse(MissingLeader missing, long term, Ballot ballot, Address other, PreVote.Response response) {
        if (!missing.equals(current) || !isOpen(missing) || voter.term() != term) {
            return;
        }
        if (response.term() > term) {
            voter.enterTermOf(other, term, response.term());
        } else if (response.isGranted()) {
            ballot.granted().add(other);
            if (ballot.voters().areQuorum(ballot.granted()::contains) && supported.decide(term)) {
                voter.elect(term);
            }
        }
    }

    /**
     * Whether to grant another voter's pre-vote. JRaft refuses it if it has had a message from the leader within an
     * election timeout, and otherwise supports any number of candidates, even if this node has only been paused.
     *
     * @param granted JRaft's decision
     */
    boolean grants(PreVote request, boolean granted) {
        Address candidate = request.candidate();
        if (isLeader()) { // a leader steps down by itself when it reaches no quorum
            voter.connect(candidate);
            return false;
        }
        MissingLeader noticed = current;
        MissingLeader missing = noticed != null && isOpen(noticed) ? noticed : null;
        if (missing == null && voter.leader() != null) {
            return false;
        }
        long term = voter.term();
        EntryId own = voter.lastEntry();
        if (own == null || request.term() <= term) {
            return granted;
        }
        EntryId last = request.last();
        if (missing != null) {
            return (granted || (missing.former() != null && own.index() > 0))
                    && supported.supports(candidate, term, last, own);
        }
        if (last.compareTo(own) < 0 && !voter.hasLeaderContact()) {
            timer.after(0, this::started); // the candidate cannot win, but this node can
        }
        return granted;
    }
}
