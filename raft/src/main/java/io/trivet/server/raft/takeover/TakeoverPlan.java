package io.trivet.server.raft.takeover;

import io.trivet.server.config.Settings;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.Takeover;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.peer.MemberRefusal;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a survey whether there may be a takeover, and plans its cluster incarnation. While no member has a
 * leader the logs do not change, so two nodes that plan at the same time choose the same source, and that one follows
 * the first of them. Immutable.
 */
final class TakeoverPlan {
    /**
     * Terms continue above those that the old cluster may still reach, because Patroni takes a lower term for that of a
     * stale node.
     */
    private static final long SKIPPED_TERMS = 1_000;

    /** A member that lacks more entries gets its vote when it has caught up. Otherwise the first write would wait for it. */
    private static final long MAX_VOTER_LAG = 10_000;

    private static final Comparator<LogReport> NEWEST_FIRST =
            Comparator.comparing(LogReport::last).reversed().thenComparing(LogReport::id);

    private final SurvivorPoll.Result survey;
    private final Membership membership;

    /** The members that respond, the one with the newest log first. */
    private final List<LogReport> left;

    private final List<Member> lost;

    private TakeoverPlan(SurvivorPoll.Result survey) {
        this.survey = survey;
        this.membership = membership(survey.reports());
        this.left = survey.reports().stream()
                .filter(report -> isMember(report, membership))
                .sorted(NEWEST_FIRST)
                .toList();
        this.lost = membership.members().stream()
                .filter(member -> report(member.id()) == null)
                .toList();
    }

    /**
     * The incarnation that would take over.
     *
     * @param own the incarnation of the node that has made the survey
     * @param self the id of that node
     * @param named the members that the operator has named as lost; null when the operator only asks what would happen
     * @param token as in {@link Takeovers#plan}
     * @throws FailureException with a {@link TakeoverRefusal}, for an unknown name, or for a token that is no longer
     *     valid
     */
    static Incarnation make(
            SurvivorPoll.Result survey,
            Incarnation own,
            String self,
            @Nullable Set<String> named,
            @Nullable TokenVersion token,
            Instant now) {
        if (survey.reports().isEmpty()) {
            throw TakeoverRefusal.NOT_SETTLED.because(self + " is starting");
        }
        TakeoverPlan plan = new TakeoverPlan(survey);
        plan.requireNoQuorum();
        if (token == null) {
            plan.requireOpen(self);
        } else if (!token.equals(TokenVersion.ROOT)) {
            plan.requireToken();
        }
        plan.requireWilling();
        if (named != null) {
            plan.requireKnown(named);
        }
        plan.requireSettled();
        plan.requireMember(self);
        if (named != null) {
            plan.requireLost(named);
        }
        plan.requireDataAndSpace();
        return plan.incarnation(own, now);
    }

    /** The members as the newest log has them. */
    static Membership membership(List<LogReport> reports) {
        return reports.stream().min(NEWEST_FIRST).orElseThrow().membership();
    }

    /** Whether a report is that of a member. The log may not have the entry yet with which the member has joined. */
    private static boolean isMember(LogReport report, Membership membership) {
        Member member = membership.member(report.id());
        return member != null
                && (member.instance().isEmpty() || member.instance().equals(report.instance()))
                && !membership.removed().contains(report.instance());
    }

    private @Nullable LogReport report(String id) {
        return left.stream().filter(report -> report.id().equals(id)).findAny().orElse(null);
    }

    // ------------------------------------------------------------------ refusals

    private void requireNoQuorum() {
        for (LogReport candidate : survey.reports()) {
            List<LogReport> supporters = survey.reports().stream()
                    .filter(voter -> voter.last().compareTo(candidate.last()) <= 0)
                    .filter(voter -> !candidate.membership().hasOtherInstance(voter.id(), voter.instance()))
                    .toList();
            if (candidate.voters().contains(candidate.peer())
                    && isQuorum(supporters, candidate.voters())
                    && (candidate.oldVoters().isEmpty() || isQuorum(supporters, candidate.oldVoters()))) {
                List<String> responding = survey.reports().stream()
                        .filter(voter -> candidate.voters().contains(voter.peer()))
                        .map(LogReport::id)
                        .toList();
                throw TakeoverRefusal.MAJORITY_ANSWERS.because("a quorum of the voters responds ("
                        + names(responding) + "), so the cluster needs no takeover; to move the votes to other"
                        + " members, use trivet takeover --planned --voters NAMES");
            }
        }
    }

    private static boolean isQuorum(List<LogReport> reports, List<String> voters) {
        return reports.stream()
                        .map(LogReport::peer)
                        .filter(voters::contains)
                        .distinct()
                        .count()
                > voters.size() / 2;
    }

    /** Refuses an operator without a token if a member knows that tokens are on, or cannot rule it out. */
    private void requireOpen(String self) {
        LogReport own = report(self);
        if (own != null && own.needsTokens()) {
            throw new FailureException(
                    new Failure.Unauthenticated(
                            self + " has the user root, and cannot ask the"
                                    + " cluster whether authentication is on; restart it with auth.root_token_file, and use that token"));
        }
        for (LogReport other : left) {
            if (own != null && other.needsTokens()) {
                throw TakeoverRefusal.NO_DATA.because(self + " has not received the tokens; ask " + other.id());
            }
        }
    }

    /**
     * Checks the token at all members. The asked node has authenticated the operator by its own data, which may be
     * older than theirs.
     */
    private void requireToken() {
        for (LogReport other : left) {
            if (other.refusesToken()) {
                throw new FailureException(
                        new Failure.Unauthenticated(
                                other.id()
                                        + " knows that the token has expired, or was revoked or changed; use the root token, or another one"));
            }
        }
    }

    private void requireWilling() {
        if (!survey.unwilling().isEmpty()) {
            String causes = survey.unwilling().stream()
                    .map(id -> id + " (" + survey.troubles().get(id) + ")")
                    .collect(Collectors.joining(", "));
            throw TakeoverRefusal.LOST_DIFFERS.because("these members run, but cannot be asked: " + causes
                    + "; they are not lost, so correct that, or stop their nodes");
        }
    }

    private void requireKnown(Set<String> named) {
        for (String name : named) {
            if (membership.member(name) == null) {
                throw MemberRefusal.UNKNOWN_MEMBER.because(
                        "there is no member " + name + "; the members are " + names(ids(membership.members())));
            }
        }
    }

    private void requireSettled() {
        if (!survey.starting().isEmpty()) {
            throw TakeoverRefusal.NOT_SETTLED.because(survey.starting().get(0) + " is starting");
        }
        for (LogReport report : survey.reports()) {
            if (report.hasLeader()) {
                throw TakeoverRefusal.NOT_SETTLED.because(
                        report.id() + " still has a leader, so a quorum may still run");
            } else if (!report.obstacle().isEmpty()) {
                throw TakeoverRefusal.NOT_SETTLED.because(
                        report.id() + " could not restart for a takeover: " + report.obstacle());
            }
        }
    }

    private void requireMember(String self) {
        if (report(self) == null) {
            throw TakeoverRefusal.LEFT_OUT.because(
                    self + " is no member any more; ask one of " + names(ids(membership.members())));
        }
    }

    private void requireLost(Set<String> named) {
        for (LogReport report : left) {
            if (named.contains(report.id())) {
                throw TakeoverRefusal.LOST_DIFFERS.because(
                        report.id() + " is named as lost, but it responds; leave its name out, or stop its node");
            }
        }
        List<String> unnamed =
                ids(lost).stream().filter(id -> !named.contains(id)).toList();
        if (!unnamed.isEmpty()) {
            throw TakeoverRefusal.LOST_DIFFERS.because("these members do not respond either: " + names(unnamed)
                    + "; start their nodes, or name them as lost too");
        }
    }

    private void requireDataAndSpace() {
        if (left.get(0).last().index() == 0) {
            throw TakeoverRefusal.NO_DATA.because(
                    "no member that responds has received any data; restore a backup with trivet restore");
        }
        for (LogReport report : left) {
            if (!report.shortage().isEmpty()) {
                throw TakeoverRefusal.NO_SPACE.because(report.id()
                        + " has no space, so make some, or stop its node and name it as lost: " + report.shortage());
            }
        }
    }

    // ------------------------------------------------------------------ the incarnation

    /**
     * The member with the newest log, of those that have all that any member has applied. A log with a later term may lack such an entry
     * (Ongaro's dissertation, figure 3.7). The member that knows the most to be committed always has them all.
     */
    private LogReport source() {
        return left.stream()
                .filter(report -> left.stream().map(LogReport::committed).allMatch(report::has))
                .findFirst()
                .orElseThrow();
    }

    private Incarnation incarnation(Incarnation own, Instant now) {
        LogReport source = source();
        List<LogReport> voting = Stream.concat(Stream.of(source), left.stream())
                .distinct()
                .limit(Settings.MAX_MEMBERS)
                .toList();
        List<Member> members = new ArrayList<>();
        for (Member member : membership.members()) {
            LogReport report = report(member.id());
            if (report != null) {
                members.add(member.joined(report.instance()).observing(!voting.contains(report)));
            }
        }
        Takeover before = own.takeover();
        Takeover takeover = new Takeover(
                now.truncatedTo(ChronoUnit.SECONDS),
                joined(before == null ? List.of() : before.predecessors(), Stream.of(own.id())),
                source.id(),
                voting.stream()
                        .filter(report -> isNear(report, source))
                        .map(LogReport::id)
                        .toList(),
                ids(lost),
                joined(membership.removed(), lost.stream().map(Member::instance).filter(known -> !known.isEmpty())),
                highest(report -> report.committed().index()),
                highest(LogReport::revision),
                left.stream().map(LogReport::age).min(Duration::compareTo).orElseThrow(),
                Math.max(highest(LogReport::term), own.firstTerm()) + SKIPPED_TERMS,
                highest(LogReport::clusterMillis),
                lost.stream().collect(Collectors.toMap(Member::id, this::reason)));
        return new Incarnation(NodeIdentity.random(), members, takeover, 0);
    }

    private String reason(Member silent) {
        return survey.troubles()
                .getOrDefault(silent.id(), "the node at " + silent.raft() + " has another data directory");
    }

    /**
     * Whether a member is close enough to the source to vote at once. A node without a log is not, as it gives no vote
     * to a candidate that it does not know.
     */
    private static boolean isNear(LogReport report, LogReport source) {
        long last = report.last().index();
        return last > 0 && source.last().index() - last <= MAX_VOTER_LAG;
    }

    private long highest(ToLongFunction<LogReport> figure) {
        return left.stream().mapToLong(figure).max().orElseThrow();
    }

    private static List<String> joined(List<String> first, Stream<String> more) {
        return Stream.concat(first.stream(), more).toList();
    }

    private static List<String> ids(List<Member> members) {
        return members.stream().map(Member::id).toList();
    }

    private static String names(Collection<String> ids) {
        return String.join(", ", ids);
    }
}
