package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Takeover;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Members;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates a takeover on the node that an operator asks: surveys the members, and asks the source to decide. Used by
 * one thread, which it blocks.
 *
 * @param known the members as this node's log has them
 */
record TakeoverCoordinator(
        Scheduler scheduler,
        DataDirectory directory,
        Members members,
        Supplier<Membership> known,
        TakeoverCalls calls,
        IncarnationSwitch succession) {

    /**
     * @param lost as in {@link TakeoverPlan#make}
     * @param token as in {@link Takeovers#plan}
     */
    Incarnation plan(@Nullable Set<String> lost, @Nullable TokenVersion token) {
        TokenVersion stored = TokenVersion.ROOT.equals(token) ? null : token;
        SurvivorPoll.Result survey =
                SurvivorPoll.run(scheduler, calls, members.incarnation(), members.instance(), known.get(), stored);
        follow(survey.successor());
        if (directory.identity().state() != State.MEMBER) {
            throw overtaken();
        }
        return TakeoverPlan.make(
                survey, members.incarnation(), directory.identity().nodeId(), lost, token, Instant.now());
    }

    /** Returns the incarnation that has left out these members, even if another command has created it. */
    Incarnation takeOver(Set<String> lost, @Nullable TokenVersion token) {
        Incarnation done = takenOverFrom(lost);
        if (done != null) {
            return done;
        }
        FailureException refusal = null;
        try {
            follow(decide(plan(lost, token)));
        } catch (FailureException e) {
            refusal = e;
        }
        done = takenOverFrom(lost);
        if (done == null) {
            throw refusal == null ? overtaken() : refusal;
        }
        return done;
    }

    /** This node's latest incarnation, if it has left out these members, and none of them was added again. */
    private @Nullable Incarnation takenOverFrom(Set<String> lost) {
        NodeIdentity self = directory.identity();
        Incarnation latest = Objects.requireNonNull(self.incarnation());
        Takeover takeover = latest.takeover();
        if (takeover == null || !Set.copyOf(takeover.lost()).equals(lost) || self.state() == State.LEFT_OUT) {
            return null;
        } else if (self.state() == State.TAKING_OVER) {
            return latest;
        }
        LogReport own = calls.ownReport().join(); // a crash may have set the store back
        if (lost.stream().anyMatch(id -> own.membership().member(id) != null)) {
            return null;
        } else if (!own.hasLeader() && own.committed().term() >= latest.firstTerm()) {
            requireQuorum(takeover);
        }
        return latest;
    }

    /**
     * Refuses if the new cluster has lost its quorum too: a repeated old command must not pass for a second takeover.
     */
    private void requireQuorum(Takeover done) {
        Takeover next;
        try {
            next = Objects.requireNonNull(plan(null, null).takeover());
        } catch (FailureException e) {
            if (TakeoverRefusal.MAJORITY_ANSWERS.is(e)) {
                return;
            }
            throw e;
        }
        throw TakeoverRefusal.LOST_DIFFERS.because("the takeover of " + done.time()
                + " has left these members out already; now " + "others do not respond: "
                + String.join(", ", next.lost()) + "; start their nodes, or name them as lost");
    }

    /** Asks the source to decide. Returns the incarnation in which it continues; null if it has refused. */
    private @Nullable Incarnation decide(Incarnation planned) {
        Member source = planned.members().stream()
                .filter(member -> planned.hasSource(member.id()))
                .findAny()
                .orElseThrow();
        try {
            return calls.decide(Members.raft(source), directory.identity().admitted(planned))
                    .join()
                    .successorOf(members.incarnation(), members.instance());
        } catch (CompletionException e) {
            throw FailureException.unknown("it is not known whether " + source.id() + " has decided the takeover: "
                    + Threads.unwrap(e).getMessage());
        }
    }

    private void follow(@Nullable Incarnation successor) {
        if (successor != null) {
            succession.follow(successor).join();
        }
    }

    private FailureException overtaken() {
        return directory.identity().state() == State.LEFT_OUT
                ? TakeoverRefusal.LEFT_OUT.because(
                        String.valueOf(IdentityRules.leftOut(directory.identity(), directory.root())
                                .getMessage()))
                : TakeoverRefusal.NOT_SETTLED.because("the members have found a leader or another takeover meanwhile");
    }
}
