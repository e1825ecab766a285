package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.belonging.BelongingReport;
import io.trivet.server.raft.belonging.BelongingRules;
import io.trivet.server.raft.belonging.PresenceReport;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members what they have: those that this node knows, and those that the logs of the others name. Used once, by one thread, which
 * it blocks.
 */
final class SurvivorPoll {
    /**
     * @param reports the reports of the incarnation's members that respond
     * @param starting the ids of members that run, but cannot report yet
     * @param unwilling the ids of members that run, but cannot be asked
     * @param troubles why members have sent no presence, by their ids
     * @param successor an incarnation that has taken over already; the rest is incomplete then
     */
    record Result(
            List<LogReport> reports,
            List<String> starting,
            List<String> unwilling,
            Map<String, String> troubles,
            @Nullable Incarnation successor) {}

    private final Scheduler scheduler;
    private final TakeoverCalls calls;
    private final Incarnation own;
    private final @Nullable TokenVersion token;
    private final Set<String> asked = new HashSet<>();
    private final List<LogReport> reports = new ArrayList<>();
    private final List<String> starting = new ArrayList<>();
    private final List<String> unwilling = new ArrayList<>();
    private final Map<String, String> troubles = new HashMap<>();

    /** The ids of members that have responded at another's address. They run, so they must not pass for lost. */
    private final Set<String> misplaced = new HashSet<>();

    private SurvivorPoll(Scheduler scheduler, TakeoverCalls calls, Incarnation own, @Nullable TokenVersion token) {
        this.scheduler = scheduler;
        this.calls = calls;
        this.own = own;
        this.token = token;
    }

    /**
     * @param instance identifies this node's data directory
     * @param known the members as this node knows them
     * @param token as in {@link OwnLog#report}
     */
    static Result run(
            Scheduler scheduler,
            TakeoverCalls calls,
            Incarnation own,
            String instance,
            Membership known,
            @Nullable TokenVersion token) {
        SurvivorPoll survey = new SurvivorPoll(scheduler, calls, own, token);
        BelongingRules rules = new BelongingRules(own, instance, known.removed());
        List<BelongingReport> all = new ArrayList<>();
        List<Member> next = survey.notAsked(known.members());
        Incarnation successor = null;
        while (!next.isEmpty() && successor == null) {
            Map<Member, PresenceReport> present = survey.findPresent(next);
            present.forEach((member, presence) ->
                    all.add(new BelongingReport(BelongingReport.Peer.of(member, known), presence, null)));
            successor = rules.successor(all);
            survey.collectReports(present);
            next = survey.reports.isEmpty()
                    ? List.of()
                    : survey.notAsked(TakeoverPlan.membership(survey.reports).members());
        }
        survey.misplaced.stream()
                .filter(id -> survey.troubles.containsKey(id) && !survey.unwilling.contains(id))
                .sorted()
                .forEach(survey.unwilling::add);
        return new Result(survey.reports, survey.starting, survey.unwilling, survey.troubles, successor);
    }

    private List<Member> notAsked(List<Member> members) {
        return members.stream().filter(member -> asked.add(member.raft())).toList();
    }

    /** Asks members for their presence. Each has a thread, so that a silent one takes no time from the others. */
    private Map<Member, PresenceReport> findPresent(List<Member> members) {
        Deadline deadline = Deadline.after(TakeoverCalls.TIMEOUT, scheduler);
        ExecutorService threads = scheduler.pool("trivet-roll-call", members.size());
        try {
            Responses<Member, PresencePoll> found = Responses.ofAll(
                            members,
                            deadline,
                            (member, by) ->
                                    TakeoverTasks.on(threads, () -> PresencePoll.of(Members.raft(member), calls, by)))
                    .join();
            if (!found.failures().isEmpty()) { // a member that was not asked must not pass for lost
                throw FailureException.unknown(
                        "not all members could be asked: " + found.failures().values());
            }
            Map<Member, PresenceReport> present = new LinkedHashMap<>();
            found.received().forEach((member, call) -> note(member, call, present));
            return present;
        } finally {
            threads.shutdown();
        }
    }

    private void note(Member member, PresencePoll call, Map<Member, PresenceReport> present) {
        switch (call.result()) {
            case PRESENT -> present.put(member, Objects.requireNonNull(call.presence()));
            case UNWILLING -> unwilling.add(member.id());
            case ABSENT -> misplaced.add(call.instead());
        }
        if (call.presence() == null) {
            troubles.put(member.id(), call.trouble());
        }
    }

    private void collectReports(Map<Member, PresenceReport> present) {
        List<Member> ofIncarnation = new ArrayList<>();
        present.forEach((member, presence) -> {
            if (presence.identity().isOf(own)) {
                ofIncarnation.add(member);
            } else if (own.hasFounder(presence.identity().instance())) {
                starting.add(member.id()); // it has not learned of this incarnation yet
            }
        });
        Responses<Member, LogReport> found = Responses.ofAll(
                        ofIncarnation,
                        Deadline.after(TakeoverCalls.DISK_TIMEOUT, scheduler),
                        (member, by) -> calls.report(Members.raft(member), token, by))
                .join();
        reports.addAll(found.received().values());
        found.failures().keySet().forEach(member -> starting.add(member.id()));
    }
}
