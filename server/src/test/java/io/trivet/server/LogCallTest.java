package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.LogPage;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of an archiver on one node, through the Java client. */
class LogCallTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;

    @TempDir
    private Path folder;

    private TestNode node;
    private TrivetClient client;

    private LogPage start(String... overrides) throws Exception {
        node = TestNode.settled(folder, overrides);
        client = TrivetClient.builder(node.uri("").toString()).timeout(TIMEOUT).build();
        return client.log(OptionalLong.empty(), false, TIMEOUT);
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private LogPage after(LogPage page) {
        return client.log(OptionalLong.of(page.last()), false, TIMEOUT);
    }

    private static List<byte[]> values(LogPage page) {
        return page.entries().stream()
                .flatMap(entry -> ProposalCodec.decode(entry.writes()).writes().stream())
                .filter(write -> write.command() instanceof Command.Put)
                .map(write -> ((Command.Put) write.command()).value())
                .toList();
    }

    @Test
    void when_aWriteIsAcknowledged_then_theNextPageHasIt() throws Exception {
        LogPage start = start();
        Instant before = Instant.now().minusMillis(1);
        long revision = client.put("a", new byte[] {7}, options -> {});

        LogPage page = after(start);

        assertEquals(List.of(), start.entries());
        assertEquals("test", page.cluster());
        assertTrue(page.time().isAfter(before));
        assertEquals(start.previous(), page.previous());
        assertEquals(revision, page.revision());
        assertTrue(page.isExact());
        assertFalse(page.hasMore());
        assertArrayEquals(new byte[] {7}, values(page).get(0));
        assertEquals(200, node.status("GET", "/v1/log?after=0&consistency=stale", null));
        for (String query : List.of("after=-1", "after=", "after=x", "after=" + "9".repeat(19), "revision=1")) {
            assertEquals(400, node.status("GET", "/v1/log?" + query, null), query);
        }
    }

    @Test
    void when_archiversReport_then_theBestReportOfThisIncarnationCounts_untilItIsForgotten() throws Exception {
        String incarnation = start().incarnation();
        client.reportArchive("another", null, Duration.ZERO, TIMEOUT);
        assertNull(client.status().archive());

        client.reportArchive(incarnation, null, null, TIMEOUT);
        assertNull(client.status().archive().complete());
        assertTrue(node.metric("trivet_archive_first_report_timestamp_seconds") > 0);

        client.reportArchive(incarnation, null, Duration.ofHours(5), TIMEOUT);
        client.reportArchive(incarnation, null, Duration.ofMinutes(150), TIMEOUT);
        client.reportArchive(incarnation, null, Duration.ofHours(4), TIMEOUT);
        client.reportArchive(incarnation, null, null, TIMEOUT);
        ClusterStatus.Archive archive = client.status().archive();
        assertEquals(2, archive.age().toHours());
        assertEquals(
                (double) archive.complete().getEpochSecond(),
                node.metric("trivet_archive_complete_timestamp_seconds"),
                600);
        assertTrue(node.send("GET", "/v1/cluster", null).body().contains("\"archive\":{\"complete\":\""));
        for (String body : List.of(
                "{}",
                "{'incarnation':'x','timeline':'a b'}",
                "{'incarnation':'x','age':4}",
                "{'incarnation':'x','age':'999999999999h'}")) {
            assertEquals(400, node.status("PUT", "/v1/archive", body.replace('\'', '"')), body);
        }
        assertEquals(
                400,
                assertThrows(
                                TrivetException.class,
                                () -> client.reportArchive("x", null, Duration.ofSeconds(-1), TIMEOUT))
                        .status());

        client.forgetArchive();
        assertNull(client.status().archive());
        assertEquals(0, node.metric("trivet_archive_complete_timestamp_seconds"));
    }

    @Test
    @Tag("gate")
    void when_theNodeRestarts_then_itRemembersTheArchive_untilItIsForgotten() throws Exception {
        String incarnation = start().incarnation();
        client.reportArchive(incarnation, null, Duration.ofMinutes(150), TIMEOUT);
        node.restartWith();
        assertEquals(2, client.status().archive().age().toHours());

        client.forgetArchive();
        node.restartWith();
        assertNull(client.status().archive());
    }

    @Test
    void when_anArchiverPolls_then_eachCallHasOneAuditLine_andNoneIsSlow() throws Exception {
        Path audit = folder.resolve("audit.log");
        LogPage start = start("audit.file=" + audit, "audit.required=true", "http.slow_request=1ms");
        client.put("a", new byte[MIB], options -> {});
        for (int i = 0; i < 5; i++) {
            after(start);
            client.reportArchive(start.incarnation(), null, Duration.ZERO, TIMEOUT);
        }
        client.forgetArchive();

        assertEquals(
                List.of("GET /v1/log", "PUT /v1/kv/", "PUT /v1/archive", "DELETE /v1/archive"),
                Files.readAllLines(audit).stream()
                        .map(line -> line.replaceAll(".*\"method\":\"(\\w+)\",\"path\":\"([^\"]+)\".*", "$1 $2"))
                        .toList());
        assertFalse(node.send("GET", "/v1/load", null).body().contains("/v1/log"));
    }

    @Test
    @Tag("gate")
    void when_aValueIsAsLargeAsPossible_then_itIsAPageOfItsOwn() throws Exception {
        LogPage start = start("limits.max_value=16MiB", "limits.max_inflight_bytes=128MiB");
        byte[] value = new byte[16 * MIB];
        new Random(1).nextBytes(value);
        long revision = client.put("k".repeat(4096), value, options -> {});
        client.put("small", "v");

        LogPage page = after(start);

        assertTrue(page.hasMore() && page.isExact());
        assertEquals(revision, page.revision());
        assertArrayEquals(value, values(page).get(0));
        assertEquals(1, values(after(page)).size());
    }

    @Test
    @Tag("gate")
    void when_aClientStopsReading_then_itsPagesTakeBoundedMemory_andOthersGoOn() throws Exception {
        LogPage start = start("limits.max_value=1MiB", "limits.max_inflight_bytes=16MiB");
        for (int i = 0; i < 5; i++) {
            client.put("k", new byte[MIB], options -> {});
        }
        int requests = 20;
        try (RawHttp2 stalled = new RawHttp2(TestTls.connect(node.port()))) {
            stalled.openWindow(0, 1 << 30); // only the streams' windows are used up
            for (int i = 0; i < requests; i++) {
                stalled.get(2 * i + 1, "/v1/log?timeout=1s&after=" + start.last());
            }
            for (int begun = 0; begun < requests; ) {
                begun += stalled.next().type() == RawHttp2.HEADERS ? 1 : 0;
            }
            assertTrue(node.metric("trivet_http_unread_bytes") <= 16 * MIB);
            client.put("other", "v");
            assertEquals(4, values(after(start)).size());
        }
        Poll.until(() -> node.metric("trivet_http_unread_bytes") < MIB);
    }
}
