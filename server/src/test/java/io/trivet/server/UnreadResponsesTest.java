package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client leaves responses unread until they fill their memory. It speaks HTTP/2, so that no socket's buffer takes them. */
class UnreadResponsesTest {
    private static final int MIB = 1 << 20;
    private static final int LIMIT_MIB = 16;

    private TestNode node;
    private RawHttp2 stalled;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        node = new TestNode(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=" + LIMIT_MIB + "MiB");
        node.awaitReady();
        put("large", MIB);
        stalled = new RawHttp2(TestTls.connect(node.port()));
    }

    @AfterEach
    void stop() throws IOException {
        stalled.close();
        node.close();
    }

    @Test
    void when_largeResponsesAreUnread_then_aShortOneIsSent() throws Exception {
        put("short", 20_000);
        fill();
        assertEquals(200, node.send("GET", "/v1/kv/short", null).statusCode());
    }

    /** On a slow machine the stalled client may be gone by then, and the transaction succeeds. */
    @Test
    void when_thereIsNoRoomForWhatATransactionReturns_then_itsOutcomeIsKnown() throws Exception {
        String get = "{\"op\":\"get\",\"key\":\"large\"}";
        fill();
        int read = node.send("POST", "/v1/txn", "{\"then\":[" + get + "]}").statusCode();
        HttpResponse<String> write =
                node.send("POST", "/v1/txn", "{\"then\":[{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}," + get + "]}");

        assertTrue(read == 200 || read == 503, "status " + read);
        boolean isApplied = node.send("GET", "/v1/kv/k", null).statusCode() == 200;
        assertEquals(isApplied ? 200 : 503, write.statusCode());
    }

    @Test
    @Tag("gate")
    void when_aWatchNeedsTheMemoryOfUnreadReads_then_theyAreCutOff() throws Exception {
        fill();
        try (WatchClient reading = new WatchClient(node.port(), "key=large&from=oldest")) {
            assertTrue(reading.nextData().data().length() > MIB);
        }
        Poll.until(this::hasReset);
    }

    /** Each takes buffers, however short it is. */
    @Test
    @Tag("gate")
    void when_manyTinyResponsesAreUnread_then_theyAreRefusedOrCutOff() throws Exception {
        put("tiny", 3_000);
        for (int i = 0; i < 2_000; i++) {
            stalled.get(2 * i + 1, "/v1/kv/tiny");
            if (i % 100 == 99) {
                assertEquals(200, node.send("GET", "/v1/kv/tiny", null).statusCode());
            }
        }
        Poll.until(() -> node.send("GET", "/v1/kv/large", null).statusCode() == 200 && hasReset());
    }

    /** Asks for twice as much as there is memory for. Returns once each response has begun. */
    private void fill() throws Exception {
        stalled.openWindow(0, 1 << 30); // only the streams' windows are used up
        for (int i = 0; i < 2 * LIMIT_MIB; i++) {
            stalled.get(2 * i + 1, "/v1/kv/large");
        }
        for (int answered = 0; answered < 2 * LIMIT_MIB; ) {
            answered += stalled.next().type() == RawHttp2.HEADERS ? 1 : 0;
        }
    }

    /** Reads what has come for the stalled client, which opens no window. */
    private boolean hasReset() throws IOException {
        stalled.ping();
        RawHttp2.Frame frame = stalled.next();
        while (frame.type() != RawHttp2.PING && frame.type() != RawHttp2.RST_STREAM) {
            frame = stalled.next();
        }
        return frame.type() == RawHttp2.RST_STREAM;
    }

    private void put(String key, int bytes) {
        assertEquals(201, node.send("PUT", "/v1/kv/" + key, "x".repeat(bytes)).statusCode());
    }
}
