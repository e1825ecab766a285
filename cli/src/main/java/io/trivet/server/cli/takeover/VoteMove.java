package io.trivet.server.cli.takeover;

import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.server.client.MemberProgress;
import io.trivet.server.config.Settings;
import io.trivet.server.text.Text;
import io.trivet.statemachine.command.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The way from one status of a cluster to the wanted voters. It follows from that status alone, so a command can go on where another has
 * stopped.
 */
record VoteMove(ClusterStatus status, List<String> wanted) {

    enum Change {
        PROMOTE,
        LEAD,
        DEMOTE
    }

    record Step(Change change, String member) {}

    /** Why the cluster can never get these voters as it is. */
    Optional<String> refusal() {
        for (String name : wanted) {
            if (members(member -> member.id().equals(name)).isEmpty()) {
                return Optional.of("there is no member " + Text.line(name));
            }
        }
        int observers = status.members().size() - wanted.size();
        if (observers > Settings.MAX_OBSERVERS) {
            return Optional.of(
                    "there would be " + observers + " observers, and a cluster has at most " + Settings.MAX_OBSERVERS);
        } else if (remaining() > 0 && !hasRoomForVoter() && !hasRoomForObserver()) {
            return Optional.of("the cluster has room for no other voter and no other observer; remove a member first");
        } else if (observers > 0 && status.leader() != null && !knowsObservers()) {
            return Optional.of("observers need a cluster of level " + Level.THIRD_RELEASE + "; upgrade all members");
        }
        return Optional.empty();
    }

    boolean knowsObservers() {
        return status.level() >= Level.THIRD_RELEASE;
    }

    /** Why no change should be made now; that may pass. */
    Optional<String> obstacle() {
        if (status.leader() == null) {
            return Optional.of(
                    "the cluster has no leader; if its majority is lost for good, leave out --planned and --voters");
        }
        for (Member member : members(this::isWanted)) {
            if (!MemberProgress.answers(member)) {
                return Optional.of(member.id() + " does not answer");
            } else if (!member.shortage().isEmpty()) {
                return Optional.of(member.id() + " has no space for more data: " + member.shortage());
            } else if (member.totalBytes() > 0 || member.appliedIndex() == 0) {
                return Optional.of(member.id() + " is still loading its data");
            }
        }
        return Optional.empty();
    }

    /** How many members do not have their role yet. */
    int remaining() {
        return members(member -> isWanted(member) ? !MemberProgress.votes(member) : !member.observer())
                .size();
    }

    /**
     * The steps of which one comes next; none when all members have their roles. If there are several, the cluster may refuse all but one:
     * it finishes a change that is under way first, and a status does not show which member that is about.
     */
    List<Step> next() {
        List<Member> joining =
                members(member -> isWanted(member) && !member.observer() && !MemberProgress.votes(member));
        List<Member> observing = members(member -> isWanted(member) && member.observer());
        List<Member> old = members(member -> !isWanted(member) && !member.observer() && !leads(member));
        List<Member> idle =
                old.stream().filter(member -> !MemberProgress.votes(member)).toList();
        if (!joining.isEmpty()) {
            return steps(Change.PROMOTE, joining);
        } else if (!idle.isEmpty() && hasRoomForObserver()) {
            // A voter that is down makes the majority larger and adds nothing to it. A learner blocks all other
            // changes.
            return steps(Change.DEMOTE, idle);
        } else if (!observing.isEmpty() && hasRoomForVoter()) {
            return steps(Change.PROMOTE, observing);
        } else if (!observing.isEmpty() && !old.isEmpty()) {
            return steps(Change.DEMOTE, old); // makes room
        } else if (!wanted.contains(status.leader())) {
            // The first in the cluster's order, so that two commands choose the same.
            return steps(Change.LEAD, members(member -> isWanted(member) && MemberProgress.votes(member)))
                    .subList(0, 1);
        }
        return steps(Change.DEMOTE, old);
    }

    private static List<Step> steps(Change change, List<Member> members) {
        return members.stream().map(member -> new Step(change, member.id())).toList();
    }

    private boolean hasRoomForVoter() {
        return members(member -> !member.observer()).size() < Settings.MAX_MEMBERS;
    }

    private boolean hasRoomForObserver() {
        return members(Member::observer).size() < Settings.MAX_OBSERVERS;
    }

    private boolean isWanted(Member member) {
        return wanted.contains(member.id());
    }

    private boolean leads(Member member) {
        return member.id().equals(status.leader());
    }

    private List<Member> members(Predicate<Member> which) {
        return status.members().stream().filter(which).toList();
    }
}
