package io.trivet.server.monitor;

import static io.trivet.server.monitor.Alert.Severity.CRITICAL;
import static io.trivet.server.monitor.Alert.Severity.WARNING;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.trivet.server.metrics.Selector;
import io.trivet.server.monitor.Measure.Kind;
import java.time.Duration;
import java.util.List;

/** All alerts. Nodes evaluate this table, and {@code AlertsFileTest} writes {@code conf/alerts.yaml} from it. */
final class AlertRules {
    private static final String SPACE = "Space is short";
    private static final String CERTIFICATE = "A certificate expires";
    private static final String SLOW = "Everything is slow";
    private static final String AUDIT = "The audit log fails";
    private static final String TOKEN = "A token expires";

    /** A rate needs two samples. Prometheus scrapes once a minute by default, and an overloaded node may miss a scrape. */
    private static final Duration RESPONSE_WINDOW = ofMinutes(3);

    /** Longer than {@link #RESPONSE_WINDOW}, so that a single burst, as at a restart, fires no alert. */
    private static final Duration SUSTAINED = ofMinutes(5);

    /**
     * Requests that reached a route. A starting node refuses all requests before routing them, including those of the
     * web page.
     */
    private static final Selector ROUTED = Selectors.OF_CLIENTS.whereNot("route", "none");

    static final List<AlertRule> ALL = List.of(
            new AlertRule(
                    "TrivetHasNoLeader",
                    CRITICAL,
                    MetricExpressions.LEADERS.isNot(1),
                    ofSeconds(10),
                    "There is no leader",
                    "The cluster has no leader, or a node that is cut off does not know yet that it no longer leads"),
            new AlertRule(
                    "TrivetNodeKnowsNoLeader",
                    CRITICAL,
                    MetricExpressions.LEADER_KNOWN.is(0),
                    ofSeconds(10),
                    "A node knows no leader",
                    "{{ $labels.instance }} cannot reach the leader, or the majority is down"),
            new AlertRule(
                    "TrivetNodeDown",
                    CRITICAL,
                    MetricExpressions.UP.is(0),
                    ofMinutes(1),
                    "A node is unreachable",
                    "{{ $labels.instance }} does not answer"),
            new AlertRule(
                    "TrivetLeaderChanges",
                    WARNING,
                    MetricExpressions.leaderChanges(ofMinutes(15)).above(3),
                    ZERO,
                    "The leader changes again and again",
                    "The cluster has elected more than three leaders within 15 minutes"),
            new AlertRule(
                    "TrivetMemberLags",
                    WARNING,
                    MetricExpressions.LAG.above(100_000),
                    ofMinutes(5),
                    "A node lags",
                    "{{ $labels.member }} does not keep up with the leader"),
            new AlertRule(
                    "TrivetMemberBehind",
                    WARNING,
                    MetricExpressions.BEHIND.aboveOrUnknown(10),
                    ofMinutes(2),
                    "A member is behind",
                    "{{ $labels.member }} may lack more than 10 seconds of writes"),
            new AlertRule(
                    "TrivetClientsRefused",
                    WARNING,
                    responses(ROUTED, "503").above(0),
                    SUSTAINED,
                    "Clients get 503",
                    "{{ $labels.instance }} has refused requests because it could not serve them"),
            new AlertRule(
                    "TrivetClientsThrottled",
                    WARNING,
                    responses(Selectors.OF_CLIENTS, "429").above(0),
                    SUSTAINED,
                    "Clients get 429",
                    "{{ $labels.instance }} has refused requests because of a limit"),
            new AlertRule(
                    "TrivetClientsDenied",
                    WARNING,
                    responses(Selectors.OF_CLIENTS, "401|403").above(0.1),
                    SUSTAINED,
                    "Clients get 401 or 403",
                    "{{ $labels.instance }} has refused requests whose token is missing, invalid or does not allow them"),
            new AlertRule(
                    "TrivetWritesUnknown",
                    WARNING,
                    over(ofMinutes(5), Kind.RATE, Selector.of("trivet.writes.unknown"))
                            .above(0),
                    ZERO,
                    "Clients get 504",
                    "Clients of {{ $labels.instance }} have got 504 for writes in the last five minutes"),
            new AlertRule(
                    "TrivetDiskSlow",
                    WARNING,
                    over(ofMinutes(5), Kind.PERCENTILE, Selectors.SYNCS).above(0.1),
                    ZERO,
                    SLOW,
                    "The disk of {{ $labels.instance }} syncs slowly, and writes wait for it"),
            new AlertRule(
                    "TrivetHeapFull",
                    CRITICAL,
                    over(ofMinutes(15), Kind.INCREASE, Selector.of("trivet.heap.full"))
                            .above(0),
                    ZERO,
                    "The heap is nearly full",
                    "{{ $labels.instance }} has refused large requests and closed connections, as its heap was nearly full"),
            new AlertRule(
                    "TrivetSnapshotFails",
                    WARNING,
                    over(ofHours(1), Kind.INCREASE, Selector.of("trivet.snapshot.failures"))
                            .above(0),
                    ZERO,
                    "Snapshots fail",
                    "{{ $labels.instance }} cannot save Raft snapshots, so its log grows"),
            new AlertRule(
                    "TrivetDataDamaged",
                    CRITICAL,
                    MetricExpressions.CORRUPT.is(1),
                    ofMinutes(1),
                    "A node is damaged",
                    "{{ $labels.instance }} has found damage in its data, and has not repaired it yet"),
            new AlertRule(
                    "TrivetReplicasDiffer",
                    CRITICAL,
                    MetricExpressions.DIFFERS.is(1),
                    ZERO,
                    "Replicas differ",
                    "The data of {{ $labels.instance }} differs from that of another member, and nothing proves which is right"),
            // Stays active over a weekend.
            new AlertRule(
                    "TrivetNodeRepaired",
                    WARNING,
                    MetricExpressions.REPAIR_AGE.below(ofDays(3).toSeconds()),
                    ZERO,
                    "A node has repaired itself",
                    "{{ $labels.instance }} found damage ({{ $labels.damage }}), and repaired it {{ $value | humanizeDuration }} ago"),
            // A new cluster has the rule's duration to make its first backup.
            new AlertRule(
                    "TrivetBackupMissing",
                    WARNING,
                    MetricExpressions.BACKUP_AGE
                            .above(ofMinutes(75).toSeconds())
                            .unless(MetricExpressions.COMPLETE_ARCHIVE_AGE.below(
                                    ofMinutes(75).toSeconds())),
                    ofMinutes(75),
                    "There is no new backup",
                    "No node knows of a backup from the last hour, although one is due every hour"),
            // The member with the newest report may restart, and gets another before the alert fires.
            new AlertRule(
                    "TrivetArchiveBehind",
                    WARNING,
                    MetricExpressions.ARCHIVE_AGE.above(ofMinutes(5).toSeconds()),
                    ofMinutes(1),
                    "The archive is behind",
                    "The archive may lack the writes of the last {{ $value | humanizeDuration }}"),
            new AlertRule(
                    "TrivetAuditFails",
                    CRITICAL,
                    gauge("trivet.audit.failing").is(1),
                    ofMinutes(1),
                    AUDIT,
                    "{{ $labels.instance }} cannot write its audit log"),
            new AlertRule(
                    "TrivetAuditIncomplete",
                    WARNING,
                    over(
                                    ofHours(1),
                                    Kind.INCREASE,
                                    Selector.of("trivet.audit.lines").where("result", "dropped"))
                            .above(0),
                    ZERO,
                    AUDIT,
                    "The audit log of {{ $labels.instance }} lacks lines"),
            new AlertRule(
                    "TrivetOutOfSpace",
                    CRITICAL,
                    MetricExpressions.SPACE_SHORT.is(1),
                    ZERO,
                    SPACE,
                    "{{ $labels.instance }} has no space for more data, and clients get 507 for writes; trivet usage shows what fills the store"),
            new AlertRule(
                    "TrivetDiskNearlyFull",
                    WARNING,
                    gauge("trivet.disk.free.bytes").below(2_000_000_000),
                    ZERO,
                    SPACE,
                    "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its data"),
            new AlertRule(
                    "TrivetRetentionCutShort",
                    WARNING,
                    over(ofHours(1), Kind.INCREASE, Selector.of("trivet.retention.cuts"))
                            .above(0),
                    ZERO,
                    SPACE,
                    "{{ $labels.instance }} has compacted history early, as a member needed the space"),
            // Every token sees the alerts, so this one names no prefix.
            new AlertRule(
                    "TrivetQuotaNearlyFull",
                    WARNING,
                    MetricExpressions.FULLEST_QUOTA.above(0.9),
                    ofMinutes(5),
                    "A quota is nearly full",
                    "A prefix uses over 90% of its quota; trivet quota list shows which"),
            new AlertRule(
                    "TrivetStoreStopsWrites",
                    WARNING,
                    gauge("trivet.store.writes.stopped").is(1),
                    ofMinutes(1),
                    SLOW,
                    "RocksDB on {{ $labels.instance }} cannot flush or compact as fast as clients write"),
            new AlertRule(
                    "TrivetCertificateExpires",
                    WARNING,
                    MetricExpressions.CERTIFICATE_LIFE.below(ofDays(10).toSeconds()),
                    ofHours(1),
                    CERTIFICATE,
                    "The {{ $labels.listener }} certificate chain of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"),
            new AlertRule(
                    "TrivetCertificateExpired",
                    CRITICAL,
                    MetricExpressions.CERTIFICATE_LIFE.below(0),
                    ZERO,
                    CERTIFICATE,
                    "The {{ $labels.listener }} certificate chain of {{ $labels.instance }} has expired, so new connections fail"),
            // Every token sees the alerts, so these name none.
            new AlertRule(
                    "TrivetTokenExpires",
                    WARNING,
                    MetricExpressions.TOKEN_LIFE.below(ofDays(10).toSeconds()),
                    ZERO,
                    TOKEN,
                    "A token that clients of {{ $labels.instance }} use expires in {{ $value | humanizeDuration }}; the node's log names it"),
            new AlertRule(
                    "TrivetTokenExpired",
                    WARNING,
                    over(ofHours(1), Kind.INCREASE, Selector.of("trivet.tokens.expired.in.use"))
                            .above(0),
                    ZERO,
                    TOKEN,
                    "A token that clients of {{ $labels.instance }} used has expired; the node's log names it"));

    private AlertRules() {}

    private static MetricExpression gauge(String name) {
        return MetricExpression.of(Measure.gauge(name));
    }

    private static MetricExpression over(Duration window, Kind kind, Selector selector) {
        return MetricExpression.of(new Measure(kind, selector, window));
    }

    /** Responses per second with these statuses. */
    private static MetricExpression responses(Selector requests, String statuses) {
        return over(RESPONSE_WINDOW, Kind.FREQUENCY, requests.where("status", statuses));
    }
}
