package io.trivet.server.archive.bucket;

import static io.trivet.server.archive.bucket.BucketContract.assertFails;
import static io.trivet.server.archive.bucket.BucketContract.names;
import static io.trivet.server.archive.bucket.MockS3.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.testing.RecordedLog;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate:backup")
class S3RetriesTest extends MockedS3 {
    private static final MockS3.Handler DOWN = exchange -> respond(exchange, 503, "");

    @BeforeEach
    void allowOutages() {
        maxOutage = Duration.ofMinutes(1);
    }

    private void failAtFirst(MockS3.Handler failure, String body) {
        server.handle(exchange -> {
            if (server.requests.size() <= 4) { // the SDK makes three attempts
                failure.handle(exchange);
            } else {
                respond(exchange, 200, body);
            }
        });
    }

    @Test
    void when_anOutagePasses_then_readsSucceed_andEachWarnsOnce() throws IOException {
        MockS3.Handler cut = exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write('<');
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        };
        try (Bucket bucket = open();
                RecordedLog log = new RecordedLog(S3Retries.class)) {
            for (MockS3.Handler failure : List.of(DOWN, cut)) {
                failAtFirst(failure, MockS3.EMPTY_LIST);
                assertEquals(List.of(), names(bucket, ""));
                failAtFirst(failure, "<>");
                try (InputStream in = bucket.get("a")) {
                    assertEquals("<>", new String(in.readAllBytes(), UTF_8));
                }
                if (failure.equals(DOWN)) {
                    assertEquals(2, log.warningsOfThisThread().size());
                    assertTrue(log.warningsOfThisThread().get(0).matches(".*503.*; retrying for up to 60 s"));
                }
            }
        }
    }

    /** Their retries empty the SDK's token bucket. */
    @Test
    void when_manyReadersShareAnOutage_then_allOutlastIt() throws Exception {
        server.handle(exchange -> respond(exchange, server.requests.size() < 250 ? 503 : 200, "x"));
        try (Bucket bucket = open()) {
            List<FutureTask<Integer>> reads = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                reads.add(new FutureTask<>(() -> bucket.get("a").readAllBytes().length));
                new Thread(reads.get(i)).start();
            }
            for (FutureTask<Integer> read : reads) {
                assertEquals(1, read.get());
            }
        }
    }

    @Test
    void when_anOutageLastsTooLong_then_theReadFails() throws IOException {
        maxOutage = Duration.ofMillis(500);
        server.handle(DOWN);
        try (Bucket bucket = open()) {
            assertFails(Kind.UNAVAILABLE, "503", () -> bucket.get("a"));
        }
    }

    @Test
    void when_waitingWouldNotHelp_then_theReadFailsAtOnce() throws IOException {
        try (Bucket bucket = open();
                RecordedLog log = new RecordedLog(S3Retries.class)) {
            server.handle(exchange -> respond(exchange, 403, ""));
            assertFails(Kind.REFUSED, "403", () -> bucket.get("a"));
            environment.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + FreePorts.one());
            try (Bucket mistyped = open()) {
                assertFails(Kind.UNAVAILABLE, "Connection refused", () -> names(mistyped, ""));
            }
            assertEquals(List.of(), log.warningsOfThisThread());
        }
    }

    @Test
    void when_theBucketIsClosed_then_theWaitEnds() throws Exception {
        maxOutage = PATIENT;
        server.handle(DOWN);
        FutureTask<String> read;
        try (Bucket bucket = open()) {
            read = new FutureTask<>(() -> assertFails(Kind.UNAVAILABLE, "interrupted", () -> bucket.get("a")));
            new Thread(read).start();
            Poll.until(() -> server.requests.size() > 3);
        }
        read.get(1, TimeUnit.MINUTES);
    }
}
