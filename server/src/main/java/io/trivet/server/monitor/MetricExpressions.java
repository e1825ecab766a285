package io.trivet.server.monitor;

import static io.trivet.server.monitor.ClusterPromql.perCluster;
import static io.trivet.server.monitor.ClusterPromql.perMember;

import io.trivet.server.metrics.Selector;
import io.trivet.server.monitor.ArchiveStatus.Gauges;
import io.trivet.server.monitor.Measure.Kind;
import io.trivet.server.monitor.MetricExpression.Sample;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The expressions that are not a plain {@link Measure}. Most come from the members' status, which is newer than their
 * reports.
 */
final class MetricExpressions {
    /** A leader that is not scraped counts if a member knows it. */
    static final MetricExpression LEADERS = MetricExpression.ofCluster(
            "(" + perCluster("sum", "trivet_raft_leading > 0") + " or " + perCluster("max", "trivet_raft_leader_known")
                    + ")",
            (now, history) -> leaders(now));

    static final MetricExpression LEADER_KNOWN = MetricExpression.ofMembers(
            "trivet_raft_leader_known",
            Observation::isReachable,
            (now, member) -> member.status().leader() == null ? 0 : 1);

    /** In a job of another name, a target is a node if it has served a node's metrics within a week. */
    static final MetricExpression UP = MetricExpression.ofMembers(
            "(up and on (job, instance) (up{job=\"trivet\"} or last_over_time(trivet_build_info[1w])))",
            member -> true,
            (now, member) -> Observation.isReachable(member) ? 1 : 0);

    static final MetricExpression LAG = MetricExpression.ofMembers(
            perMember("max", "trivet_raft_lag"), Observation::isReachable, (now, member) -> (double) member.lag());

    static final MetricExpression BEHIND =
            MetricExpression.ofMembers("trivet_raft_behind_seconds", member -> true, Observation::behindSeconds);

    static final MetricExpression SPACE_SHORT = MetricExpression.ofMembers(
            "trivet_space_short",
            Observation::isReachable,
            (now, member) -> member.status().shortage().isEmpty() ? 0 : 1);

    static final MetricExpression CORRUPT = MetricExpression.ofMembers(
            "trivet_data_damaged",
            member -> true,
            (now, member) -> member.status().isCorrupt() ? 1 : 0);

    static final MetricExpression DIFFERS = MetricExpression.ofMembers(
            "trivet_check_differs",
            member -> true,
            (now, member) -> member.status().check().verdict() == Integrity.Verdict.DIFFERENT ? 1 : 0);

    static final MetricExpression REPAIR_AGE = new MetricExpression(
            "time() - trivet_repair_last_timestamp_seconds",
            List.of(),
            (now, history) -> now.status().members().stream().flatMap(member -> repairAge(now, member)));

    private static final Measure LAST_BACKUP = Measure.gauge("trivet.backup.last.timestamp.seconds");

    /** The age of the newest backup. A node reports 0 as its time until it has served its first backup. */
    static final MetricExpression BACKUP_AGE = MetricExpression.ofCluster(
                    "time() - " + perCluster("max", "max_over_time(" + LAST_BACKUP.promql() + "[1d])"),
                    (now, history) -> backupAge(now))
            .needing(LAST_BACKUP);

    /** The archive's age; NaN until an archiver has reported. */
    static final MetricExpression ARCHIVE_AGE = MetricExpression.ofCluster(
                    ArchiveStatus.AGE_PROMQL, (now, history) -> archiveAge(now, true))
            .needing(ArchiveStatus.COMPLETE, ArchiveStatus.FIRST_REPORT);

    /** The archive's age if it is complete; otherwise NaN. */
    static final MetricExpression COMPLETE_ARCHIVE_AGE = MetricExpression.ofCluster(
                    "time() - " + perCluster("max", ArchiveStatus.COMPLETE.promql() + " > 0"),
                    (now, history) -> archiveAge(now, false))
            .needing(ArchiveStatus.COMPLETE);

    private static final Measure QUOTA_RATIO = Measure.gauge("trivet.quota.fullest.ratio");

    /** All members have the same quotas, so there is one sample. A member that has not reported the gauge is left out. */
    static final MetricExpression FULLEST_QUOTA = MetricExpression.ofCluster(
                    perCluster("max", QUOTA_RATIO.promql()),
                    (now, history) -> now.metrics().values().stream()
                            .mapToDouble(member -> QUOTA_RATIO.of(member, now.nanoTime()))
                            .filter(Double::isFinite)
                            .max()
                            .orElse(Double.NaN))
            .needing(QUOTA_RATIO);

    private static final String CERTIFICATE = "trivet.tls.certificate.expiry.timestamp.seconds";

    /** The certificates' expiry times, by listener. */
    private static final SortedMap<String, Measure> EXPIRIES =
            new TreeMap<>(Map.of("http", certificateExpiry("http"), "raft", certificateExpiry("raft")));

    static final MetricExpression CERTIFICATE_LIFE = new MetricExpression(
            Selector.of(CERTIFICATE).promql("") + " - time()",
            List.copyOf(EXPIRIES.values()),
            (now, history) -> now.status().members().stream().flatMap(member -> certificateLives(now, member)));

    private static final Measure TOKEN_EXPIRY = Measure.gauge("trivet.token.expiry.timestamp.seconds");

    static final MetricExpression TOKEN_LIFE = MetricExpression.ofMembers(
                    TOKEN_EXPIRY.promql() + " - time()",
                    member -> true,
                    (now, member) -> TOKEN_EXPIRY.of(now.metrics(member), now.nanoTime())
                            - now.time().getEpochSecond())
            .needing(TOKEN_EXPIRY);

    private MetricExpressions() {}

    /** Counts leader changes as changes of the term, which has one leader at most. */
    static MetricExpression leaderChanges(Duration window) {
        return MetricExpression.ofCluster(
                "changes(" + perCluster("max", "trivet_raft_term") + "[" + Measure.promql(window) + ":"
                        + Measure.promql(FigureHistory.INTERVAL) + "])",
                (now, history) -> history.leadersAfter(now.time().minus(window)).size());
    }

    /** Counts the leaders, including one that only this node cannot reach, as the other members name it. */
    private static double leaders(Observation now) {
        long reachable = now.status().members().stream()
                .filter(member -> member.status().role() == Role.LEADER)
                .count();
        return (double) Math.max(reachable, now.status().leader() == null ? 0 : 1);
    }

    private static double backupAge(Observation now) {
        return now.time().getEpochSecond()
                - now.metrics().values().stream()
                        .mapToDouble(member -> member.highest(LAST_BACKUP.selector()))
                        .filter(Double::isFinite)
                        .max()
                        .orElse(Double.NaN);
    }

    private static double archiveAge(Observation now, boolean countsIncomplete) {
        ArchiveStatus archive = ArchiveStatus.of(
                now.time(),
                now.metrics().values().stream()
                        .map(member -> Gauges.of(gauge -> gauge.of(member, now.nanoTime())))
                        .toList());
        return archive != null && (countsIncomplete || archive.complete() != null)
                ? archive.age().toMillis() / 1e3
                : Double.NaN;
    }

    private static Stream<Sample> repairAge(Observation now, MemberView member) {
        return Stream.ofNullable(member.status().integrity().lastRepair())
                .map(repair -> new Sample(
                        Map.of(
                                MetricExpression.MEMBER,
                                member.member().id(),
                                "damage",
                                repair.corruption().kind().apiName()),
                        (double) Duration.between(repair.repaired(), now.time()).toSeconds()));
    }

    private static Measure certificateExpiry(String listener) {
        return new Measure(Kind.GAUGE, Selector.of(CERTIFICATE).where("listener", listener), Duration.ZERO);
    }

    private static Stream<Sample> certificateLives(Observation now, MemberView member) {
        return EXPIRIES.entrySet().stream()
                .map(expiry -> new Sample(
                        Map.of(MetricExpression.MEMBER, member.member().id(), "listener", expiry.getKey()),
                        expiry.getValue().of(now.metrics(member), now.nanoTime())
                                - now.time().getEpochSecond()));
    }
}
