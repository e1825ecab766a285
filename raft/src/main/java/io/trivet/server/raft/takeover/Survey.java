package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.folder.Formation;
import io.trivet.server.raft.membership.Members;
import io.trivet.statemachine.command.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members what they have: those that this node knows, and those that the logs of the others name. Used once, by one thread, which
 * it blocks.
 */
final class Survey {
    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * @param reports of the members of the formation that answer
     * @param starting the ids of members that run, and cannot report yet
     * @param tooOld the ids of members that answer, and whose build knows no takeover
     * @param successor a formation that has taken over already; the rest is incomplete then
     */
    record Result(
            List<LogReport> reports,
            List<String> starting,
            List<String> tooOld,
            @Nullable Formation successor) {}

    private final Scheduler scheduler;
    private final TakeoverCalls calls;
    private final Members own;
    private final Set<String> asked = new HashSet<>();
    private final List<LogReport> reports = new ArrayList<>();
    private final List<String> starting = new ArrayList<>();
    private final List<String> tooOld = new ArrayList<>();
    private @Nullable Formation successor;

    private Survey(Scheduler scheduler, TakeoverCalls calls, Members own) {
        this.scheduler = scheduler;
        this.calls = calls;
        this.own = own;
    }

    /** @param own the members as this node knows them */
    static Result run(Scheduler scheduler, TakeoverCalls calls, Members own) throws InterruptedException {
        Survey survey = new Survey(scheduler, calls, own);
        List<Member> next = survey.notAsked(own.current().members());
        while (!next.isEmpty() && survey.successor == null) {
            survey.collectReports(survey.findPresent(next));
            next = survey.reports.isEmpty()
                    ? List.of()
                    : survey.notAsked(TakeoverPlan.membership(survey.reports).members());
        }
        return new Result(survey.reports, survey.starting, survey.tooOld, survey.successor);
    }

    private List<Member> notAsked(List<Member> members) {
        return members.stream().filter(member -> asked.add(member.raft())).toList();
    }

    /** Asks again and again for a while, because a member that restarts refuses connections for a moment. */
    private Map<Member, Presence> findPresent(List<Member> members) throws InterruptedException {
        Deadline deadline = Deadline.after(TakeoverCalls.PATIENCE, scheduler);
        Map<Member, Presence> present = new LinkedHashMap<>();
        Map<Member, CompletableFuture<Boolean>> answersAsMember = new LinkedHashMap<>();
        members.forEach(member -> answersAsMember.put(member, calls.isMember(address(member), deadline)));
        List<Member> silent = new ArrayList<>(members);
        while (true) {
            askOnce(silent, deadline, present);
            silent.removeAll(present.keySet());
            if (silent.isEmpty() || successor != null || deadline.remainingMillis() < PAUSE.toMillis()) {
                break;
            }
            Thread.sleep(PAUSE.toMillis());
        }
        answersAsMember.forEach((member, answers) -> {
            if (!present.containsKey(member) && answers.join()) {
                tooOld.add(member.id());
            }
        });
        return present;
    }

    private void askOnce(Collection<Member> members, Deadline deadline, Map<Member, Presence> present) {
        Map<Member, CompletableFuture<@Nullable Presence>> answers = new LinkedHashMap<>();
        members.forEach(member -> answers.put(member, calls.presence(address(member), deadline)));
        answers.forEach((member, answer) -> {
            Presence presence = answer.join();
            if (presence != null) {
                present.put(member, presence);
                successor = successor == null ? presence.successorOf(own) : successor;
            }
        });
    }

    private void collectReports(Map<Member, Presence> present) {
        Map<Member, CompletableFuture<LogReport>> answers = new LinkedHashMap<>();
        present.forEach((member, presence) -> {
            if (presence.isOf(own.formation())) {
                answers.put(member, calls.report(address(member)));
            } else if (own.formation().hasFounder(presence.identity().instance())) {
                starting.add(member.id()); // it has not heard of this formation yet
            }
        });
        answers.forEach((member, answer) -> {
            try {
                reports.add(answer.join());
            } catch (CompletionException e) {
                starting.add(member.id());
            }
        });
    }

    static Address address(Member member) {
        return Address.parse(member.raft());
    }
}
