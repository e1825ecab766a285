package io.trivet.server.http.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.metrics.Metrics;
import io.trivet.testing.Poll;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of lines while there is no folder for them, and once there is. */
class AuditLogTest {
    @TempDir
    Path folder;

    @AutoClose
    private final Metrics metrics = new Metrics();

    @Test
    void when_fileCannotBeWritten_then_requestsGoOn_andTheirLinesComeLater() throws Exception {
        try (AuditLog log = start(false)) {
            assertFalse(log.isRefusing());
            log.append(lines("first\n")).get(0, TimeUnit.SECONDS);
            makeFolder();
            log.append(lines("second\n")).get(0, TimeUnit.SECONDS);
            awaitFile();
        }
        assertEquals(List.of("first", "second"), Files.readAllLines(path()));
    }

    @Test
    void when_recordIsRequired_then_nobodyIsAnsweredWithoutIt_untilItCanBeWritten() throws Exception {
        try (AuditLog log = start(true)) {
            assertTrue(log.isRefusing());
            CompletableFuture<Void> early = log.append(lines("early\n"));
            assertThrows(ExecutionException.class, () -> early.get(30, TimeUnit.SECONDS));
            makeFolder();
            Poll.until(() -> !log.isRefusing());
            log.append(lines("recorded\n")).get(30, TimeUnit.SECONDS);
            assertEquals(List.of("early", "recorded"), Files.readAllLines(path()));
        }
    }

    @Test
    @Tag("gate")
    void when_tooManyLinesWait_then_furtherOnesAreCounted_andTheFileSaysSo() throws Exception {
        String line = "x".repeat((1 << 20) - 1) + "\n";
        try (AuditLog log = start(false)) {
            for (int i = 0; i < 20; i++) {
                log.append(lines(line));
            }
            assertTrue(metrics.scrape().contains("trivet_audit_lines_total{result=\"dropped\"} 4.0"), metrics::scrape);
            makeFolder();
            awaitFile();
        }
        List<String> lines = Files.readAllLines(path());
        assertEquals(16, lines.stream().filter(line::startsWith).count());
        int dropped = 0; // the file may say so in between too
        for (String notice : lines) {
            if (!line.startsWith(notice)) {
                JsonNode json = new ObjectMapper().readTree(notice);
                assertEquals("n1", json.get("node").textValue());
                dropped += json.get("dropped").intValue();
            }
        }
        assertEquals(4, dropped);
    }

    private Path path() {
        return folder.resolve("later/audit.log");
    }

    private void makeFolder() throws Exception {
        Files.createDirectory(folder.resolve("later"));
    }

    /** Blocks until the log has found its folder: when it is closed, it has two seconds for the rest. */
    private void awaitFile() throws Exception {
        Poll.until(() -> metrics.scrape().contains("trivet_audit_failing 0.0"));
    }

    private AuditLog start(boolean required) {
        NodeConfig.Audit config = new NodeConfig.Audit(path(), required, false, 1L << 30, 2);
        return AuditLog.start(SystemScheduler.INSTANCE, "n1", config, metrics);
    }

    private static List<byte[]> lines(String line) {
        return List.of(line.getBytes(StandardCharsets.UTF_8));
    }
}
