package io.trivet.torture.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Undertow understands what the connection sends, and what it answers is found. */
class RawHttp2Test {

    private static final String HALF = "half";

    @AutoClose("stop")
    private static Undertow server;

    private static URI address;

    @BeforeAll
    static void start() {
        server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setServerOption(UndertowOptions.ENABLE_HTTP2, true)
                .setHandler(RawHttp2Test::echo)
                .build();
        server.start();
        InetSocketAddress bound =
                (InetSocketAddress) server.getListenerInfo().get(0).getAddress();
        address = URI.create("http://127.0.0.1:" + bound.getPort());
    }

    /** Answers with the request's line, token and body. */
    private static void echo(HttpServerExchange exchange) {
        exchange.getRequestReceiver()
                .receiveFullString((same, body) -> same.getResponseSender()
                        .send(same.getRequestMethod() + " " + same.getRequestPath() + " "
                                + same.getRequestHeaders().getFirst("authorization") + " " + body));
    }

    @Test
    void when_aRequestIsSent_then_itIsAnsweredOnItsStream() throws IOException {
        String longPath = "/" + "k".repeat(1_000);
        try (RawHttp2 connection = RawHttp2.connect(address, "secret")) {
            int first = connection.request("GET", "/a", 0);
            assertEquals("GET /a Bearer secret ", answer(connection, first));
            assertEquals(
                    "GET " + longPath + " Bearer secret ", answer(connection, connection.request("GET", longPath, 0)));
        }
    }

    @Test
    void when_aBodyComesInParts_then_itIsOne() throws IOException {
        try (RawHttp2 connection = RawHttp2.connect(address, "")) {
            int stream = connection.request("PUT", "/b", 2L * HALF.length());
            connection.send(RawHttp2.DATA, 0, stream, HALF);
            connection.send(RawHttp2.DATA, RawHttp2.END_STREAM, stream, HALF);
            assertEquals("PUT /b null halfhalf", answer(connection, stream));
        }
    }

    @Test
    void when_aRequestIsCancelled_then_theNextIsAnswered() throws IOException {
        try (RawHttp2 connection = RawHttp2.connect(address, "")) {
            connection.reset(connection.request("PUT", "/c", HALF.length()));
            connection.ping();
            assertEquals("GET /d null ", answer(connection, connection.request("GET", "/d", 0)));
        }
    }

    /** The content that is sent on a stream until it ends. */
    private static String answer(RawHttp2 connection, int stream) throws IOException {
        StringBuilder content = new StringBuilder();
        while (true) {
            Frame frame = connection.next();
            if (frame.stream() == stream && frame.type() == RawHttp2.DATA) {
                content.append(new String(frame.payload(), StandardCharsets.US_ASCII));
            }
            if (frame.stream() == stream && frame.endsStream()) {
                return content.toString();
            }
        }
    }
}
