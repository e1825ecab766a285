package io.trivet.server.http.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.http.message.AuditSubject;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Caller CALLER = Caller.unknown(InetAddress.getLoopbackAddress());

    private final ManualScheduler scheduler = new ManualScheduler();
    private final SlowRequests slow = new SlowRequests(scheduler, this::log);
    private final List<String> lines = new ArrayList<>();
    private boolean isQueueFull;
    private int texts;

    private void log(String line) {
        if (isQueueFull) {
            throw new RejectedExecutionException("expected by this test");
        }
        lines.add(line);
    }

    private void add(int requests) {
        for (int i = 0; i < requests; i++) {
            slow.add(() -> new SlowRequest(
                    Instant.EPOCH, "GET", "/get", 200, CALLER, AuditSubject.none(), ++texts, Map.of("store", 1L)));
        }
    }

    @Test
    void when_manyRequestsAreSlow_then_theLogHasSomeAndTheNumberOfTheOthers() {
        add(25);
        assertEquals(SlowRequests.LINES, texts);
        assertEquals(SlowRequests.LINES, lines.size());
        assertEquals("GET /get took 1 ms: store 1 ms; status 200, client 127.0.0.1", lines.get(0));
        lines.clear();
        scheduler.advance(SECOND);
        assertEquals(List.of("slow requests without a line: 15"), lines);
    }

    @Test
    void when_requestsStaySlow_then_theLastAreKept() {
        for (int i = 0; i < 3; i++) {
            add(SlowRequests.LINES);
            scheduler.advance(SECOND);
        }
        assertEquals(SlowRequests.KEPT, slow.last().size());
        assertEquals(texts, slow.last().get(0).path("millis").asInt());
    }

    @Test
    void when_aRequestIsKept_then_itsSubjectIsNot() {
        WeakReference<JsonNode> subject = addAbout("key=k&".repeat(30_000));

        System.gc();

        assertTrue(subject.refersTo(null));
        assertEquals("/v1/watch", slow.last().getFirst().path("route").asText());
    }

    private WeakReference<JsonNode> addAbout(String query) {
        AuditSubject subject = AuditSubject.ofQuery(query);
        slow.add(() -> new SlowRequest(Instant.EPOCH, "GET", "/v1/watch", 200, CALLER, subject, 1, Map.of()));
        return new WeakReference<>(subject.fields());
    }

    @Test
    void when_keyIsLong_then_itsBeginningIsToldAsAPrefix() {
        AuditSubject key = AuditSubject.ofKey("k".repeat(4096).getBytes(StandardCharsets.UTF_8));
        JsonNode json = new SlowRequest(Instant.EPOCH, "GET", "/get", 200, CALLER, key, 1, Map.of()).json();
        assertEquals("k".repeat(256), json.path("prefix").asText());
        assertFalse(json.has("key"));
    }

    @Test
    void when_theLogHangs_then_noMoreLinesAreMade_andTheRequestsAreCounted() {
        isQueueFull = true;
        int seconds = 20;
        for (int i = 0; i < seconds; i++) {
            add(100);
            scheduler.advance(SECOND);
        }
        assertEquals(seconds * SlowRequests.LINES, texts);
        isQueueFull = false;
        scheduler.advance(SECOND);
        assertEquals(List.of("slow requests without a line: " + seconds * 100), lines);
    }
}
