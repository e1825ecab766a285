package io.trivet.server.monitor;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.Settings;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Repair;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.monitor.FigureHistory.Figures;
import io.trivet.server.monitor.FigureHistory.Point;
import io.trivet.server.raft.MemberReports;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.MemberStatus.Candidacy;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The monitors of three members with real meters, in a time that the test moves. All is seen from {@code a}. */
class MonitorTest {
    private static final String BACKUP = "trivet.backup.last.timestamp.seconds";
    private static final String COMPLETE = "trivet.archive.complete.timestamp.seconds";
    private static final String FIRST_REPORT = "trivet.archive.first.report.timestamp.seconds";
    private static final String QUOTA = "trivet.quota.fullest.ratio";

    private final ManualScheduler scheduler = new ManualScheduler();
    private Instant epoch = Instant.parse("2026-01-02T00:00:00Z");
    private String leader = "a";
    private long term = 1;
    private final PlayedMember a = new PlayedMember("a");
    private final PlayedMember b = new PlayedMember("b");
    private final PlayedMember c = new PlayedMember("c");

    private final class PlayedMember implements MemberReports {
        final String id;
        final Map<String, Double> gauges = new HashMap<>();
        Metrics metrics;
        Monitor monitor;
        Supplier<CompletableFuture<byte[]>> report;
        boolean isDown;
        long lag;
        String shortage = "";

        PlayedMember(String id) {
            this.id = id;
            start();
        }

        void start() {
            metrics = new Metrics();
            gauges.clear();
            gauge(BACKUP, 0);
            monitor = new Monitor(
                    scheduler,
                    MonitorTest.this::now,
                    id,
                    metrics,
                    scheduler.nanoTime(),
                    () -> JsonNodeFactory.instance.objectNode().put("node", id),
                    this);
            monitor.start();
            isDown = false;
        }

        void stop() {
            monitor.close();
            isDown = true;
        }

        void gauge(String name, double value, String... labels) {
            gauges.put(name, value);
            metrics.gauge(name, "", gauges, all -> all.get(name), labels);
        }

        void answer(int times, String method, String route, int status, Duration took) {
            for (int i = 0; i < times; i++) {
                metrics.timer("trivet.http.request", "", "route", route, "method", method, "status", "" + status)
                        .record(took);
            }
        }

        Integrity integrity = Statuses.INTACT;

        MemberView view() {
            Role role = id.equals(leader) ? Role.LEADER : Role.FOLLOWER;
            Map<String, Duration> behind = Map.of(id, Duration.ZERO);
            return new MemberView(
                    Settings.member(id, id + ":7001", id + ":8001"),
                    false,
                    isDown
                            ? MemberStatus.UNREACHABLE
                            : new MemberStatus(
                                    role,
                                    term,
                                    leader,
                                    1,
                                    1,
                                    1,
                                    "",
                                    Level.NEWEST,
                                    Level.NEWEST,
                                    shortage,
                                    LoadingProgress.NONE,
                                    behind,
                                    "",
                                    Duration.ZERO,
                                    integrity,
                                    Candidacy.DEFAULT,
                                    false,
                                    MemberStatus.UNKNOWN_SPACE,
                                    RootToken.UNKNOWN),
                    lag);
        }

        @Override
        public CompletableFuture<ClusterStatus> status() {
            return CompletableFuture.completedFuture(cluster());
        }

        @Override
        public CompletableFuture<byte[]> ask(Member member, Deadline deadline) {
            return Map.of("a", a, "b", b, "c", c).get(member.id()).report.get();
        }

        @Override
        public void respondWith(Supplier<CompletableFuture<byte[]>> own) {
            report = own;
        }
    }

    private Instant now() {
        return epoch.plusNanos(scheduler.nanoTime());
    }

    private ClusterStatus cluster() {
        return new ClusterStatus(leader, term, 1, Level.NEWEST, List.of(a.view(), b.view(), c.view()));
    }

    private List<Alert> alerts() {
        return a.monitor.alerts(cluster());
    }

    private Alert alert(String name) {
        return alerts().stream()
                .filter(alert -> alert.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private Set<String> firing() {
        return alerts().stream()
                .filter(Alert::isFiring)
                .map(Alert::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<Point> points() {
        return a.monitor.past(Instant.EPOCH).points();
    }

    private Figures nextFigures(PlayedMember member) {
        scheduler.advance(FigureHistory.INTERVAL);
        return points().get(points().size() - 1).members().get(member.id);
    }

    @Test
    void when_clientsReadAndWrite_then_anotherMemberHasTheFiguresOfEachInterval() {
        b.answer(98, "GET", "/v1/kv/{key}", 200, ofMillis(2));
        b.answer(2, "POST", "/etcdserverpb.KV/Range", 200, ofMillis(70));
        b.answer(20, "PUT", "/v1/kv/{key}", 204, ofMillis(7));
        b.answer(5, "GET", "/v1/kv/{key}?wait", 200, ofSeconds(9));
        b.answer(5, "POST", "/v1/locks/{key}", 200, ofSeconds(9));
        b.answer(5, "PUT", "/v1/kv/{key}", 408, ofSeconds(9));
        b.answer(5, "POST", "/etcdserverpb.KV/Range", 499, ofSeconds(9));
        b.answer(500, "GET", "/v1/cluster", 200, ofMillis(500));
        b.gauge("trivet.disk.free.bytes", 5e9);
        Figures first = nextFigures(b);
        assertEquals(14, first.get(Figure.REQUESTS_PER_SECOND));
        assertEquals(0.075, first.get(Figure.READ_SECONDS), 1e-6); // in the middle of the bucket from 50 to 100 ms
        assertEquals(0.00995, first.get(Figure.WRITE_SECONDS), 1e-6);
        assertEquals(5e9, first.get(Figure.FREE_BYTES));
        b.answer(10, "GET", "/get", 200, ofMillis(2));
        Figures second = nextFigures(b);
        assertEquals(1, second.get(Figure.REQUESTS_PER_SECOND));
        assertEquals(0.0025, second.get(Figure.READ_SECONDS), 1e-4);
        assertEquals(Float.NaN, second.get(Figure.WRITE_SECONDS));
    }

    @Test
    void when_memberIsDownAndStartsAnew_then_itsPastStays_andItsCountersBeginAtZero() {
        b.answer(10, "GET", "/get", 200, ofMillis(1));
        nextFigures(b);
        b.stop();
        Figures down = nextFigures(b);
        assertFalse(down.hasResponded());
        assertEquals(Float.NaN, down.get(Figure.REQUESTS_PER_SECOND));
        assertEquals(now().minusSeconds(10), a.monitor.loads().get(1).time());
        b.start();
        b.answer(30, "GET", "/get", 200, ofMillis(1));
        assertEquals(3, nextFigures(b).get(Figure.REQUESTS_PER_SECOND));
        assertEquals(1, points().get(0).members().get("b").get(Figure.REQUESTS_PER_SECOND));
    }

    @Test
    void when_nodeStartsBesideOldMembers_then_theirWholeCountsAreNoNews() {
        b.answer(1000, "GET", "/get", 503, ofMillis(1));
        scheduler.advance(ofMinutes(5));
        a.stop();
        a.start();
        assertEquals(Float.NaN, nextFigures(b).get(Figure.REQUESTS_PER_SECOND));
        assertEquals(0, nextFigures(b).get(Figure.REQUESTS_PER_SECOND));
        assertEquals(
                List.of("TrivetBackupMissing"),
                alerts().stream().map(Alert::name).toList());
    }

    @Test
    @Tag("release:api")
    void when_hoursPass_then_oneIsKept_andNothingFiresWhileBackupsAreMade() {
        for (int hour = 0; hour < 3; hour++) {
            b.gauge(BACKUP, (double) now().getEpochSecond());
            scheduler.advance(ofMinutes(1));
            b.stop();
            b.start(); // it forgets its backup
            scheduler.advance(ofMinutes(59));
            assertEquals(List.of(), alerts());
        }
        assertEquals(360, points().size());
        assertEquals(2, a.monitor.past(now().minusSeconds(20)).points().size());
    }

    @Test
    void when_anArchiverReportsToAnotherMember_then_noBackupIsMissing_untilItDies() {
        assertNull(a.monitor.archive());
        Instant complete = now();
        b.gauge(FIRST_REPORT, (double) complete.getEpochSecond());
        b.gauge(COMPLETE, (double) complete.getEpochSecond());
        c.gauge(COMPLETE, (double) complete.minusSeconds(600).getEpochSecond());

        scheduler.advance(ofMinutes(5));
        assertEquals(new ArchiveStatus(complete, ofMinutes(5)), a.monitor.archive());
        assertEquals(List.of(), alerts());

        scheduler.advance(ofSeconds(70));
        assertEquals(Set.of("TrivetArchiveBehind"), firing());
        assertEquals(
                "The archive may lack the writes of the last 6m",
                alert("TrivetArchiveBehind").summary());

        epoch = epoch.plus(ofMinutes(70));
        assertFalse(alert("TrivetBackupMissing").isFiring());
    }

    @Test
    void when_aMemberHasMissedThatTheArchiveIsLost_orItsClockIsAhead_then_itHidesNothing() {
        double lost = (double) now().getEpochSecond();
        b.gauge(FIRST_REPORT, lost);
        for (double offset : new double[] {-3_600, 0.5, 30 * 86_400}) {
            c.gauge(COMPLETE, lost + offset);
            scheduler.advance(ofMinutes(1));
            assertNull(a.monitor.archive().complete());
            assertEquals(Set.of(), firing());
        }
        scheduler.advance(ofSeconds(190));
        assertEquals(Set.of("TrivetArchiveBehind"), firing());
    }

    @Test
    void when_anArchiveIsNeverComplete_then_itIsBehind_untilItIsForgotten() {
        b.gauge(FIRST_REPORT, (double) now().getEpochSecond());
        b.gauge(COMPLETE, 0);
        scheduler.advance(ofMinutes(5));
        c.gauge(FIRST_REPORT, (double) now().minusSeconds(3_600).getEpochSecond());
        assertEquals(
                List.of("TrivetBackupMissing"),
                alerts().stream().map(Alert::name).toList());

        scheduler.advance(ofSeconds(70));
        assertEquals(new ArchiveStatus(null, ofSeconds(370)), a.monitor.archive());
        assertEquals(Set.of("TrivetArchiveBehind"), firing());

        b.gauge(FIRST_REPORT, 0);
        c.gauge(FIRST_REPORT, 0);
        scheduler.advance(FigureHistory.INTERVAL);
        assertNull(a.monitor.archive());
        assertEquals(Set.of(), firing());
    }

    @Test
    void when_clockIsSetBack_then_timesStillRise() {
        scheduler.advance(ofMinutes(2));
        epoch = epoch.minusSeconds(65);
        scheduler.advance(ofSeconds(20));
        List<Instant> times = points().stream().map(Point::time).toList();
        assertEquals(times.stream().sorted().toList(), times);
        assertEquals(8, times.size());
    }

    @Test
    void when_memberIsDown_then_theAlertIsThereAtOnce_firesLater_andEndsWithIt() {
        c.stop();
        Instant since = now();
        assertEquals(
                new Alert(
                        "TrivetNodeDown",
                        Alert.Severity.CRITICAL,
                        false,
                        since,
                        "c",
                        "A node is unreachable",
                        "a-node-is-unreachable",
                        "c does not answer"),
                alerts().get(0));
        scheduler.advance(ofMinutes(1));
        assertEquals(Set.of("TrivetNodeDown"), firing());
        assertEquals(since, alert("TrivetNodeDown").since());
        c.start();
        assertEquals(Set.of(), firing());
    }

    @Test
    void when_writesWereUnknown_then_theAlertEndsWithItsWindow() {
        b.metrics.counter("trivet.writes.unknown", "").increment();
        scheduler.advance(ofMinutes(5));
        assertEquals(Set.of("TrivetWritesUnknown"), firing());
        scheduler.advance(ofSeconds(20));
        assertEquals(Set.of(), firing());
    }

    @Test
    @Tag("gate")
    void when_memberIsReachedAgainAfterLong_then_itsOldTroubleIsNoAlert() {
        scheduler.advance(FigureHistory.INTERVAL);
        b.isDown = true;
        b.metrics.counter("trivet.writes.unknown", "").increment();
        scheduler.advance(ofMinutes(30));
        b.isDown = false;
        scheduler.advance(FigureHistory.INTERVAL);
        assertEquals(Set.of(), firing());
    }

    @Test
    void when_clientsAreRefusedInOneBurst_then_noAlertFires() {
        List.of(401, 429, 503).forEach(status -> b.answer(100, "GET", "/get", status, ofMillis(1)));
        for (int round = 0; round < 36; round++) {
            scheduler.advance(FigureHistory.INTERVAL);
            assertEquals(Set.of(), firing());
        }
    }

    @Test
    void when_aQuotaIsFull_andWritesGet507_then_thereIsOneAlert_althoughAMemberLacksTheGauge() {
        a.gauge(QUOTA, 1);
        b.gauge(QUOTA, 1);
        for (int round = 0; round < 32; round++) {
            a.answer(2, "PUT", "/v1/kv/{key}", 507, ofMillis(1));
            scheduler.advance(FigureHistory.INTERVAL);
        }
        assertEquals(
                List.of("TrivetQuotaNearlyFull"),
                alerts().stream().filter(Alert::isFiring).map(Alert::name).toList());

        a.gauge(QUOTA, 0.9);
        b.gauge(QUOTA, 0.9);
        scheduler.advance(FigureHistory.INTERVAL);
        assertEquals(Set.of(), firing());
    }

    @Test
    void when_onlyThisNodeDoesNotReachTheLeader_then_theClusterHasOne() {
        leader = "b";
        b.isDown = true;
        scheduler.advance(ofSeconds(90));
        assertEquals(Set.of("TrivetNodeDown"), firing());
    }

    @Test
    void when_monitorIsClosed_then_theCallersThreadReadsNoMeter() {
        b.stop();
        assertThrows(RejectedExecutionException.class, b.report::get);
    }

    @Test
    @Tag("gate")
    void when_everythingGoesWrong_then_everyRuleFires() {
        b.gauge(
                "trivet.tls.certificate.expiry.timestamp.seconds",
                (double) now().plus(ofDays(4)).getEpochSecond(),
                "listener",
                "raft");
        scheduler.advance(ofHours(1).plusMinutes(10));
        assertEquals(Set.of("TrivetCertificateExpires"), firing());
        for (String next : List.of("b", "c", "b", "c")) {
            leader = next;
            term++;
            scheduler.advance(FigureHistory.INTERVAL);
        }
        leader = null;
        c.stop();
        a.gauge("trivet.tls.certificate.expiry.timestamp.seconds", (double) now().getEpochSecond(), "listener", "http");
        b.gauge(FIRST_REPORT, (double) now().minusSeconds(60).getEpochSecond());
        b.lag = 200_000;
        b.shortage = "its disk is full";
        b.integrity = new Integrity(
                new Integrity.Check(1, false, false, LoadingProgress.NONE, "d", false, Integrity.Verdict.DIFFERENT),
                true,
                new Repair(new Corruption(Corruption.Kind.LOG, "a bit", now()), now(), "did it", ""));
        b.gauge("trivet.audit.failing", 1);
        b.gauge("trivet.disk.free.bytes", 1 << 30);
        b.gauge("trivet.store.writes.stopped", 1);
        b.gauge(QUOTA, 1);
        b.metrics.counter("trivet.snapshot.failures", "").increment();
        b.gauge("trivet.token.expiry.timestamp.seconds", (double)
                now().plus(ofDays(4)).getEpochSecond());
        b.metrics.counter("trivet.tokens.expired.in.use", "").increment();
        b.metrics.counter("trivet.heap.full", "").increment();
        b.metrics.counter("trivet.retention.cuts", "").increment();
        b.metrics.counter("trivet.audit.lines", "", "result", "dropped").increment();
        for (int round = 0; round < 36; round++) {
            List.of(401, 429, 503).forEach(status -> b.answer(9, "GET", "/get", status, ofMillis(1)));
            b.metrics.counter("trivet.writes.unknown", "").increment();
            b.metrics.timer("trivet.log.append", "").record(ofMillis(300));
            scheduler.advance(FigureHistory.INTERVAL);
        }
        assertEquals(
                AlertRules.ALL.stream().map(AlertRule::name).collect(Collectors.toCollection(TreeSet::new)), firing());
        assertTrue(alerts().stream()
                .map(Alert::summary)
                .anyMatch(summary -> summary.startsWith("The raft certificate chain of b expires in 3d ")));
        assertEquals(
                "b has 1024 MiB free for its data",
                alert("TrivetDiskNearlyFull").summary());
        assertEquals("c", a.monitor.past(Instant.EPOCH).leaders().get(3).leader());
    }
}
