package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code http.request_header_timeout} and {@code http.request_body_timeout} end requests that are never sent as a whole. */
class SlowClientTest {
    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder, "http.request_header_timeout=1s", "http.request_body_timeout=1s");
    }

    @Test
    void when_headersComeTooSlowly_then_connectionIsClosed() throws Exception {
        try (RawHttp http = new RawHttp(node.port())) {
            http.send("GET /livez HTTP/1.1\r\nHost: x\r\nX-Slow: ");
            assertTrue(http.isClosed());
        }
    }

    @Test
    void when_bodyIsHalfSent_then_itIs408AndNothingIsWritten() throws Exception {
        try (RawHttp http = new RawHttp(node.port())) {
            http.send("PUT /v1/kv/half HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nhello");
            Answer answer = http.read();
            assertEquals(408, answer.status());
            assertTrue(answer.text().contains("\"outcome\":\"not_applied\""), answer.text());
            assertTrue(http.isClosed());
        }
        assertEquals(
                404, RawHttp.status(node.port(), "GET /v1/kv/half HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"));
    }

    @Test
    void when_clientNeverEndsATooLargeBody_then_itIsCutOff() throws Exception {
        try (RawHttp http = new RawHttp(node.port())) {
            http.send("PUT /v1/kv/big HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999\r\n\r\nhello");
            assertEquals(413, http.read().status());
            assertTrue(http.isClosed());
        }
    }

    /** Its time to send the body is over by then, and the body has long been there. */
    @Test
    void when_bodyComesWithGetThatTakesLong_then_itIsAnswered() throws Exception {
        try (RawHttp http = new RawHttp(node.port())) {
            http.send("GET /v1/kv/a?consistency=stale&timeout=1200ms HTTP/1.1\r\nHost: x\r\n"
                    + "Kv-Min-Revision: 999999999\r\nContent-Length: 3\r\n\r\nabc");
            assertEquals(504, http.read().status());
        }
    }
}
