package io.trivet.server.cli.sync;

import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.server.cli.cluster.MemberProgress;
import io.trivet.server.cli.sync.MembershipGoal.Scope;
import io.trivet.server.cli.sync.Step.Change;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.Settings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The steps from a cluster's status to a goal. They follow from that status alone, so a command can continue or reverse
 * what another has begun. Pure functions.
 *
 * <ol>
 *   <li>Surplus voters that are down or still joining leave. The former only enlarge the quorum, and the latter block all other changes.
 *   <li>New members are added as observers, which count for no quorum even if they never start.
 *   <li>The listed voters are promoted once all of them have caught up.
 *   <li>The other surplus voters leave while all remaining voters are healthy. A leader transfers leadership first.
 *   <li>Surplus observers are removed.
 *   <li>Members get their listed HTTP addresses.
 * </ol>
 *
 * <p>A voter that is listed as an observer leaves by becoming one. With a narrower {@link Scope}, all voters do, and steps 5 and 6 are omitted.
 * A preparation also omits step 3.
 */
record SyncPlan(MembershipGoal goal, ClusterStatus status) {
    /** Why the goal does not fit this cluster; waiting does not help. */
    Optional<String> refusal() {
        if (!status.clusterId().equals(goal.clusterId())) {
            return Optional.of("the configuration is of cluster " + goal.clusterId() + ", but " + status.node()
                    + " is of cluster " + status.clusterId());
        } else if (members(this::isListedVoter).isEmpty()) {
            return Optional.of("the configuration lists none of the cluster's members as a voter");
        } else if (goal.isPreparation() && members(this::staysVoter).isEmpty()) {
            return Optional.of("the configuration lists none of the cluster's voters; leave out --prepare");
        } else if (goal.scope() == Scope.VOTES
                && members(member -> !isListedVoter(member)).size() > Settings.MAX_OBSERVERS) {
            return Optional.of("there would be "
                    + members(member -> !isListedVoter(member)).size() + " observers, and a cluster has at most "
                    + Settings.MAX_OBSERVERS);
        } else if (goal.scope() == Scope.VOTES
                && members(this::isListedVoter).size() < goal.wanted().members().size()) {
            return Optional.of("another command has removed a member that is to vote");
        }
        return goal.wanted().members().stream()
                .flatMap(listed -> status.members().stream().flatMap(member -> conflict(listed, member).stream()))
                .findFirst();
    }

    /**
     * Why the goal is refused if it would give a vote to an observer that may be meant to stay one.
     *
     * @param begun the steps of this command so far
     */
    Optional<String> unaskedPromotion(Set<Step> begun) {
        if (goal.promotes() || goal.isPreparation()) {
            return Optional.empty();
        }
        return first(
                member -> awaitsPromotion(member) && !begun.contains(new Step(Change.ADD, member.id())),
                member -> Optional.of(
                        "is an observer, but the configuration lists it as a voter; to keep it an observer, give it"
                                + " \"observer: true\" there, and to let it vote, add --promote"));
    }

    private static Optional<String> conflict(NodeConfig.Member listed, Member member) {
        boolean isNamed = listed.id().equals(member.id());
        boolean isThere = listed.raft().toString().equals(member.raft());
        if (isNamed && !isThere) {
            return Optional.of(member.id() + " is at " + member.raft() + ", but the configuration has " + listed.raft()
                    + "; correct that, or move it with " + Installation.command("member replace"));
        } else if (!isNamed && (isThere || listed.http().toString().equals(member.http()))) {
            return Optional.of("the configuration gives " + listed.id() + " an address of the member " + member.id());
        }
        return Optional.empty();
    }

    /** The remaining steps, in order. */
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        List<Member> idle = idle();
        idle.forEach(member -> steps.add(leave(member)));
        List<String> missing = goal.wanted().members().stream()
                .map(NodeConfig.Member::id)
                .filter(id -> members(member -> member.id().equals(id)).isEmpty())
                .toList();
        missing.forEach(id -> steps.add(new Step(Change.ADD, id)));

        Deque<Member> leaving =
                new ArrayDeque<>(members(member -> isSurplusVoter(member) && !idle.contains(member) && !leads(member)));
        leaving.addAll(members(member -> isSurplusVoter(member) && leads(member)));
        if (!goal.isPreparation()) {
            int staying = members(this::staysVoter).size();
            for (String id : Stream.concat(
                            members(this::awaitsPromotion).stream().map(Member::id),
                            missing.stream().filter(goal::isVoter))
                    .toList()) {
                staying++;
                if (staying + leaving.size() > Settings.MAX_MEMBERS) {
                    steps.addAll(handOverAndLeave(leaving.remove())); // makes room
                }
                steps.add(new Step(Change.PROMOTE, id));
            }
        }
        leaving.forEach(member -> steps.addAll(handOverAndLeave(member)));
        if (goal.scope() == Scope.ALL) {
            members(member -> isUnlistedObserver(member) && goal.drops(member.id(), member.raft()))
                    .forEach(member -> steps.add(leave(member)));
            outdated().forEach(member -> steps.add(new Step(Change.UPDATE, member.id())));
        }
        return steps;
    }

    /** The listed members whose HTTP address differs from the configured one. */
    private List<Member> outdated() {
        return members(member -> goal.member(member.id())
                .filter(listed -> !listed.http().toString().equals(member.http()))
                .isPresent());
    }

    /**
     * The surplus voters that leave first: those that are joining, and then those that are down. If they are demoted,
     * only as many as the limit on observers allows.
     */
    private List<Member> idle() {
        int room = goal.scope() == Scope.ALL
                ? Integer.MAX_VALUE
                : Math.max(0, Settings.MAX_OBSERVERS - members(Member::observer).size());
        return members(member -> isSurplusVoter(member) && !isActive(member) && !leads(member)).stream()
                .sorted(Comparator.comparing(Member::votes))
                .limit(room)
                .toList();
    }

    private List<Step> handOverAndLeave(Member member) {
        return leads(member) ? List.of(new Step(Change.LEAD, successor()), leave(member)) : List.of(leave(member));
    }

    private Step leave(Member member) {
        boolean stays = goal.scope() != Scope.ALL || goal.isObserver(member.id());
        return new Step(stays ? Change.DEMOTE : Change.REMOVE, member.id());
    }

    private String successor() {
        return members(this::isListedVoter).stream()
                .max(Comparator.comparing(this::staysVoter)
                        .thenComparingInt(member -> Objects.requireNonNullElse(member.leaderPriority(), 0)))
                .orElseThrow()
                .id();
    }

    /** Why the first step has to wait; without steps, why the goal is not reached yet. */
    Optional<String> obstacle() {
        if (status.leader() == null
                || 2
                                * members(member -> member.votes() && MemberProgress.responds(member))
                                        .size()
                        <= members(Member::votes).size()) {
            return Optional.of("the cluster has no leader with a quorum");
        } else if (!members(member -> leads(member) && member.observer()).isEmpty()) {
            return Optional.of(status.leader() + " is handing over its leadership");
        }
        List<Step> steps = steps();
        if (steps.isEmpty()) {
            return unfit(member -> staysVoter(member) && !member.votes());
        } else if (!idle().isEmpty()) {
            boolean hasFit = members(this::isListedVoter).stream()
                    .anyMatch(member -> trouble(member).isEmpty());
            return hasFit ? Optional.empty() : unfit(this::isListedVoter);
        }
        return switch (steps.get(0).change()) {
            case ADD, UPDATE -> Optional.empty();
            case PROMOTE -> unfit(this::awaitsPromotion);
            case LEAD, DEMOTE, REMOVE ->
                members(this::isSurplusVoter).isEmpty()
                        ? Optional.empty()
                        : unfit(member -> goal.isPreparation() ? staysVoter(member) : isListedVoter(member));
        };
    }

    /** Why a listed member could not vote now, even if it caught up. */
    Optional<String> defect() {
        return first(this::isListedVoter, SyncPlan::defect);
    }

    private Optional<String> unfit(Predicate<Member> which) {
        return first(which, SyncPlan::trouble);
    }

    private Optional<String> first(Predicate<Member> which, Function<Member, Optional<String>> objection) {
        return members(which).stream()
                .flatMap(member -> objection.apply(member).map(words -> member.id() + " " + words).stream())
                .findFirst();
    }

    private static Optional<String> defect(Member member) {
        if (!MemberProgress.responds(member)) {
            return Optional.of("does not respond");
        } else if (!member.fault().isEmpty()) {
            return Optional.of("has a fault: " + member.fault());
        } else if (!member.shortage().isEmpty()) {
            return Optional.of("has no space for more data: " + member.shortage());
        }
        return member.totalBytes() > 0 ? Optional.of(MemberProgress.of(member)) : Optional.empty();
    }

    private static Optional<String> trouble(Member member) {
        Optional<String> defect = defect(member);
        if (defect.isPresent()) {
            return defect;
        } else if (!MemberProgress.hasCaughtUp(member)) {
            return Optional.of("is catching up");
        }
        return member.observer() || isActive(member) ? Optional.empty() : Optional.of("has no vote yet");
    }

    /** The listed members that have not caught up yet. */
    List<Member> catchingUp() {
        return members(member -> isListedVoter(member) && !MemberProgress.hasCaughtUp(member));
    }

    /** The unlisted observers that stay. */
    List<Member> otherObservers() {
        return members(member -> isUnlistedObserver(member) && !goal.drops(member.id(), member.raft()));
    }

    private static boolean isActive(Member member) {
        return member.votes() && MemberProgress.votes(member);
    }

    private boolean isListedVoter(Member member) {
        return goal.isVoter(member.id());
    }

    private boolean staysVoter(Member member) {
        return isListedVoter(member) && !member.observer();
    }

    private boolean awaitsPromotion(Member member) {
        return isListedVoter(member) && member.observer();
    }

    private boolean isSurplusVoter(Member member) {
        return !isListedVoter(member) && !member.observer();
    }

    private boolean isUnlistedObserver(Member member) {
        return goal.member(member.id()).isEmpty() && member.observer();
    }

    private boolean leads(Member member) {
        return member.id().equals(status.leader());
    }

    private List<Member> members(Predicate<Member> which) {
        return status.members().stream().filter(which).toList();
    }
}
