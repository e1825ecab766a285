package io.trivet.server.monitor;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.monitor.ArchiveStatus.Gauges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with real files, in a time that the test moves. Archivers report to {@code a}. A stop writes nothing, like a kill. */
class ArchiveMonitorTest {
    private static final Duration NO_AGE = null;
    private static final Instant START = Instant.parse("2026-01-02T00:00:00Z");

    @TempDir
    private Path folder;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final long startNanos = scheduler.nanoTime();
    private final Map<String, Member> members = new TreeMap<>();
    private String incarnation = "first";
    private String timeline;
    private Path note;

    private record Member(ArchiveMonitor monitor, Metrics metrics) {}

    @BeforeEach
    void startFirst() throws IOException {
        start("a");
        note = folder.resolve("a/archive.json");
    }

    private void start(String id) throws IOException {
        Metrics metrics = new Metrics();
        Path raft = Files.createDirectories(folder.resolve(id));
        ArchiveMonitor monitor = new ArchiveMonitor(scheduler, this::now, incarnation, raft, metrics);
        members.put(id, new Member(monitor, metrics));
        monitor.start(this::status);
    }

    private void stop(String id) {
        members.remove(id).monitor().close();
    }

    private void restart(String id) throws IOException {
        stop(id);
        start(id);
    }

    private Instant now() {
        return START.plusNanos(scheduler.nanoTime() - startNanos);
    }

    private ArchiveStatus status() {
        return ArchiveStatus.of(
                now(),
                members.values().stream()
                        .map(member -> Gauges.of(gauge -> member.metrics().read(gauge.selector())[0]))
                        .toList());
    }

    /** One archiver for each age reports every 2 s. */
    private void report(int seconds, Duration... ages) {
        for (int passed = 0; passed < seconds; passed += 2) {
            for (Duration age : ages) {
                members.get("a").monitor().report(incarnation, timeline, age);
            }
            scheduler.advance(ofSeconds(2));
        }
    }

    private void assertComplete(int secondsAgo) {
        assertEquals(new ArchiveStatus(now().minusSeconds(secondsAgo), ofSeconds(secondsAgo)), status());
    }

    private void assertNotComplete(int seconds) {
        assertEquals(new ArchiveStatus(null, ofSeconds(seconds)), status());
    }

    @Test
    void when_archiversDisagree_then_theBestRecentReportCounts_andTheLastOneStays() {
        report(30, ZERO, NO_AGE, ofHours(1));
        assertComplete(2);
        report(12, NO_AGE, ofHours(1));
        assertComplete(3_602);
        scheduler.advance(ofHours(1));
        assertComplete(7_202);
    }

    @Test
    void when_theArchiverAndTheNodeKeepCrashing_then_theAgeCountsFromTheLastCompleteReport() throws IOException {
        report(2, ZERO);
        for (int crashes = 1; crashes <= 3; crashes++) {
            report(2, NO_AGE);
            scheduler.advance(ofSeconds(98));
            restart("a");
            assertNotComplete(2 + crashes * 100);
        }
        report(2, ZERO);
        restart("a");
        assertComplete(2);
    }

    @Test
    void when_theArchiveKeepsUp_then_itsNoteIsWrittenAboutOnceAMinute() throws IOException {
        report(2, ZERO);
        assertEquals(
                "{\"format\":1,\"incarnation\":\"first\",\"complete\":true,\"time\":\"2026-01-02T00:00:00Z\"}",
                Files.readString(note));
        Set<String> notes = new HashSet<>();
        for (int i = 0; i < 150; i++) {
            report(2, ZERO);
            notes.add(Files.readString(note));
        }
        assertEquals(5, notes.size());
        restart("a");
        assertTrue(status().age().toSeconds() <= 70);
    }

    @Test
    void when_theClusterIsTakenOver_then_itsArchiveIsNotComplete() throws IOException {
        report(2, ZERO);
        incarnation = "second";
        restart("a");
        members.get("a").monitor().report("first", timeline, ZERO);
        assertNotComplete(2);
    }

    @Test
    void when_allMembersThatTheArchiverKnowsAreReplaced_then_theNewOnesKeepItsLastWord() throws IOException {
        start("b");
        report(100, ZERO);
        assertComplete(2);
        report(20, NO_AGE);
        stop("a");
        restart("b");
        assertNotComplete(22);
    }

    @Test
    void when_membersForgetInTurn_then_noneRemindsAnother_butANewArchiverDoes() throws IOException {
        start("b");
        report(20, ZERO);
        for (Member member : members.values()) {
            member.monitor().forget();
            scheduler.advance(ofMinutes(2));
        }
        restart("a");
        assertNull(status());

        report(20, NO_AGE);
        stop("a");
        assertNotComplete(20);
    }

    @Test
    void when_aTimelineIsReported_then_itOutlastsRestarts_butNoTakeover() throws IOException {
        for (String named : List.of("c/first-1", "c/first-7")) {
            timeline = named;
            report(12, ZERO);
        }
        restart("a");
        timeline = null;
        report(20, NO_AGE);
        assertEquals("c/first-7", members.get("a").monitor().timeline());

        timeline = "c/first-8";
        report(12, ZERO);
        incarnation = "second";
        restart("a");
        assertNull(members.get("a").monitor().timeline());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"for", "{\"format\":1,\"incarnation\":\"first\",\"time\":\"1026-01-02T00:00:00Z\"}"})
    void when_theNoteIsCorrupt_then_theArchiveIsNotComplete(String content) throws IOException {
        Files.writeString(note, content);
        restart("a");
        scheduler.advance(ofMinutes(1));
        restart("a");
        assertNotComplete(60);
    }

    @Test
    void when_theDiskFails_then_reportsCount_andAreSavedLater_butForgettingFails() throws IOException {
        Path obstacle = Files.createDirectories(note.resolve("obstacle"));
        CompletableFuture<Void> reported = members.get("a").monitor().report(incarnation, timeline, ZERO);
        CompletableFuture<Void> forgotten = members.get("a").monitor().forget();
        scheduler.advance(ofSeconds(30));
        reported.join();
        assertTrue(forgotten.isCompletedExceptionally());
        assertComplete(30);

        Files.delete(obstacle);
        Files.delete(note);
        scheduler.advance(ofSeconds(10));
        restart("a");
        assertComplete(40);
    }
}
