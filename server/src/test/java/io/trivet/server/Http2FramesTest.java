package io.trivet.server;

import static io.trivet.testing.RawHttp2.DATA;
import static io.trivet.testing.RawHttp2.END_HEADERS;
import static io.trivet.testing.RawHttp2.END_STREAM;
import static io.trivet.testing.RawHttp2.GOAWAY;
import static io.trivet.testing.RawHttp2.HEADERS;
import static io.trivet.testing.RawHttp2.PING;
import static io.trivet.testing.RawHttp2.RST_STREAM;
import static io.trivet.testing.RawHttp2.SETTINGS;
import static io.trivet.testing.RawHttp2.WINDOW_UPDATE;
import static io.trivet.testing.RawHttp2.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Frames of HTTP/2 that RFC 9113 forbids, or that few clients send. */
class Http2FramesTest {
    private static final int PRIORITY = 2;
    private static final int CONTINUATION = 9;
    private static final String CANCEL = "\0\0\0\10";
    private static final String ONE = "\0\0\0\1";

    /** Indexed method and scheme, and a literal path (RFC 7541). */
    private static final String GET = "\u0082\u0086\4\6/livez";

    /** A watch, whose response does not end. */
    private static final String WATCH = frame(HEADERS, END_HEADERS | END_STREAM, 1, "\u0082\u0086\4\17/v1/watch?key=k");

    /** A request whose body is to follow. */
    private static final String POST = frame(HEADERS, END_HEADERS, 1, "\u0083\u0086\4\4/set");

    private static final String PROTOCOL_ERROR = "GOAWAY 1";
    private static final String FRAME_SIZE_ERROR = "GOAWAY 6";
    private static final String STREAM_CLOSED = "RST_STREAM 5";

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder);
    }

    static Stream<Arguments> invalid() {
        String reset = POST + frame(RST_STREAM, 0, 1, CANCEL);
        String headers = frame(HEADERS, END_HEADERS | END_STREAM, 1, GET);
        String unfinished = frame(HEADERS, END_STREAM, 1, GET);
        return Stream.of(
                argumentSet("5.1: DATA on an idle stream", frame(DATA, 0, 1, "x"), PROTOCOL_ERROR),
                argumentSet("5.1: WINDOW_UPDATE on an idle stream", frame(WINDOW_UPDATE, 0, 1, ONE), PROTOCOL_ERROR),
                argumentSet("5.1: DATA on a half-closed stream", WATCH + frame(DATA, 0, 1, "x"), STREAM_CLOSED),
                argumentSet("5.1: HEADERS on a half-closed stream", WATCH + headers, STREAM_CLOSED),
                argumentSet("5.1: DATA after the client's reset", reset + frame(DATA, 0, 1, "x"), STREAM_CLOSED),
                argumentSet("5.1: HEADERS after the client's reset", reset + headers, "GOAWAY 5"),
                argumentSet("5.1.1: an even stream", frame(HEADERS, END_HEADERS | END_STREAM, 2, GET), PROTOCOL_ERROR),
                argumentSet(
                        "5.1.1: a lower stream",
                        frame(HEADERS, END_HEADERS | END_STREAM, 3, GET) + headers,
                        PROTOCOL_ERROR),
                argumentSet(
                        "4.2: a frame above the limit", POST + frame(DATA, 0, 1, "x".repeat(16_385)), FRAME_SIZE_ERROR),
                argumentSet("6.1: DATA on stream 0", frame(DATA, 0, 0, "x"), PROTOCOL_ERROR),
                argumentSet(
                        "6.2: PRIORITY within headers",
                        unfinished + frame(PRIORITY, 0, 1, "\0".repeat(5)),
                        PROTOCOL_ERROR),
                argumentSet("6.2: DATA within headers", unfinished + frame(DATA, 0, 1, "x"), PROTOCOL_ERROR),
                argumentSet("6.3: PRIORITY on stream 0", frame(PRIORITY, 0, 0, "\0".repeat(5)), PROTOCOL_ERROR),
                argumentSet("6.3: PRIORITY of four bytes", frame(PRIORITY, 0, 1, ONE), FRAME_SIZE_ERROR),
                argumentSet("6.4: RST_STREAM on stream 0", frame(RST_STREAM, 0, 0, CANCEL), PROTOCOL_ERROR),
                argumentSet(
                        "6.4: RST_STREAM of three bytes", POST + frame(RST_STREAM, 0, 1, "\0\0\0"), FRAME_SIZE_ERROR),
                argumentSet(
                        "6.7: an acknowledgement on a stream",
                        frame(PING, RawHttp2.ACK, 1, "12345678"),
                        PROTOCOL_ERROR),
                argumentSet("6.8: GOAWAY on a stream", frame(GOAWAY, 0, 1, "\0".repeat(8)), PROTOCOL_ERROR),
                argumentSet("6.9: a window update of 0", POST + frame(WINDOW_UPDATE, 0, 1, "\0\0\0\0"), "RST_STREAM 1"),
                argumentSet(
                        "6.9.1: a window above 2^31",
                        POST + frame(WINDOW_UPDATE, 0, 1, "\177\377\377\377"),
                        "RST_STREAM 3"),
                argumentSet(
                        "6.10: CONTINUATION without headers",
                        frame(CONTINUATION, END_HEADERS, 1, GET),
                        PROTOCOL_ERROR));
    }

    @ParameterizedTest
    @MethodSource("invalid")
    void when_aFrameIsInvalid_then_itGetsTheErrorOfTheRfc(String frames, String error) throws IOException {
        try (RawHttp2 client = connect()) {
            client.send(frames);
            Frame end = client.next();
            while (end.type() != GOAWAY && end.type() != RST_STREAM) {
                end = client.next();
            }
            ByteBuffer payload = ByteBuffer.wrap(end.payload());
            assertEquals(
                    error, end.type() == GOAWAY ? "GOAWAY " + payload.getInt(4) : "RST_STREAM " + payload.getInt());
        }
    }

    @Test
    void when_headersComeInThreeFrames_then_theyAreOneRequest_whereverTheirBytesAreSplit() throws Exception {
        try (RawHttp2 client = connect()) {
            for (int split = 1, length = 2; split < length; split++) {
                int stream = 2 * split - 1;
                String frames = frame(HEADERS, END_STREAM, stream, GET.substring(0, 1))
                        + frame(CONTINUATION, 0, stream, GET.substring(1, 6))
                        + frame(CONTINUATION, END_HEADERS, stream, GET.substring(6));
                length = frames.length();
                client.send(frames.substring(0, split));
                node.awaitReady(); // meanwhile the node reads the first part
                client.send(frames.substring(split));

                assertTrue(client.await(HEADERS, stream).isOk(), "split at " + split);
            }
        }
    }

    @Test
    void when_settingsOpenTheWindowOfAWaitingResponse_then_itIsSent() throws IOException {
        try (RawHttp2 client = connect()) {
            client.send(SETTINGS, 0, 0, "\0\4\0\0\0\1");
            client.get("/livez");
            assertEquals(1, client.await(DATA, 1).payload().length);

            client.send(SETTINGS, 0, 0, "\0\4\0\0\1\0");
            assertTrue(client.await(DATA, 1).endsStream());
        }
    }

    private static RawHttp2 connect() throws IOException {
        return new RawHttp2(TestTls.connect(node.port()));
    }
}
