package io.trivet.client.http.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.http.ClientThreads;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a connection is reused, and when it is closed. The test plays the server. */
class HttpConnectionsTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final String STREAM = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n";

    private final Queue<FutureTask<?>> timers = new ConcurrentLinkedQueue<>();
    private volatile Executor resolver = Runnable::run;
    private final HttpConnections connections = new HttpConnections(
            new ClientThreads().named("test"),
            task -> resolver.execute(task),
            (delay, task) -> {
                FutureTask<?> timer = new FutureTask<>(task, null);
                timers.add(timer);
                return timer;
            },
            SSLContext.getDefault(),
            Duration.ofMinutes(1));
    private final List<Socket> accepted = new ArrayList<>();
    private ServerSocket server;
    private String scheme = "http";

    HttpConnectionsTest() throws NoSuchAlgorithmException {}

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        connections.close();
        server.close();
        for (Socket socket : accepted) {
            socket.close();
        }
    }

    private Request send(int bodyBytes, boolean isStreamed) {
        URI node = URI.create(scheme + "://127.0.0.1:" + server.getLocalPort() + "/base");
        Request request = new Request(node, "PUT", "/a?b", Map.of(), new byte[bodyBytes], isStreamed);
        connections.send(request, Duration.ofMinutes(1), false);
        return request;
    }

    private List<CompletableFuture<Response>> sendBurst(int count, boolean isStreamed) {
        List<CompletableFuture<Response>> responses = Stream.generate(
                        () -> send(0, isStreamed).response())
                .limit(count)
                .toList();
        awaitIoThread();
        return responses;
    }

    /** Returns once the I/O thread has run its earlier tasks. */
    private void awaitIoThread() {
        CompletableFuture.runAsync(() -> {}, connections.loop()).join();
    }

    /** Accepts connections, and waits for the first byte of each. */
    private void accept(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Socket socket = server.accept();
            accepted.add(socket);
            assertTrue(socket.getInputStream().read() >= 0);
        }
        awaitIoThread();
    }

    private long countFailures(List<CompletableFuture<Response>> responses) {
        assertThrows(
                CompletionException.class,
                CompletableFuture.anyOf(responses.toArray(CompletableFuture<?>[]::new))::join);
        awaitIoThread();
        return responses.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
    }

    private static void respond(Socket socket, String response) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, "the connection has a request");
            head.append((char) next);
        }
        assertTrue(head.toString().startsWith("PUT /base/a?b HTTP/1.1\r\n"), head::toString);
        socket.getOutputStream().write(response.getBytes(US_ASCII));
    }

    private static String body(Request request) {
        return new String(request.response().join().body(), US_ASCII);
    }

    private static void assertClosed(Socket socket) throws IOException {
        assertEquals(-1, socket.getInputStream().read());
    }

    @Test
    void when_aResponseIsComplete_then_itsConnectionIsReused_untilItWasIdleForLong() throws Exception {
        Request first = send(0, false);
        try (Socket socket = server.accept()) {
            respond(socket, OK);
            assertEquals("ok", body(first));
            first.discard();
            Request second = send(0, false);
            respond(socket, OK);
            assertEquals("ok", body(second));

            timers.forEach(FutureTask::run);
            assertClosed(socket);
        }
    }

    /** The lookup stands for slow handshakes. */
    @Test
    void when_newConnectionsAreSlow_then_anUrgentRequestTakesTheNextFreeOne_andAStreamComesLast() throws Exception {
        send(0, false);
        try (Socket socket = server.accept()) {
            respond(socket, "");
            resolver = never -> {};
            Request stream = send(0, true);
            Request ordinary = send(0, false);
            Request urgent = new Request(ordinary.node(), "PUT", "/a?b", Map.of(), new byte[0], false);
            connections.send(urgent, Duration.ofMinutes(1), true);
            awaitIoThread();
            socket.getOutputStream().write(OK.getBytes(US_ASCII));

            respond(socket, OK);
            assertEquals("ok", body(urgent));
            assertFalse(ordinary.response().isDone());
            respond(socket, OK);
            assertEquals("ok", body(ordinary));
            assertFalse(stream.response().isDone());
        }
    }

    /** A lookup stands for the round trips of a handshake. */
    @Test
    void when_manyStreamsConnect_then_eachRoundOpensTwiceAsMany() throws Exception {
        Queue<Runnable> lookups = new ConcurrentLinkedQueue<>();
        resolver = lookups::add;
        sendBurst(16 + 32 + 64, true);
        for (int dials : List.of(16, 32, 64)) {
            lookups.remove().run();
            accept(dials);
        }
        assertEquals(List.of(), List.copyOf(lookups));
    }

    @Test
    void when_oneHandshakeOfABurstBreaks_then_oneRequestFails() throws Exception {
        scheme = "https";
        List<CompletableFuture<Response>> responses = sendBurst(40, false);
        accept(16);

        accepted.get(15).close();

        assertEquals(1, countFailures(responses));
    }

    /** As behind a load balancer with one dead backend. */
    @Test
    void when_aConnectionIsRefused_then_handshakesInProgressGoOn() throws Exception {
        scheme = "https";
        List<CompletableFuture<Response>> responses = new ArrayList<>(sendBurst(1, false));
        accept(1);
        server.close();

        responses.addAll(sendBurst(1, false));

        assertEquals(2, countFailures(responses));
        Socket handshake = accepted.get(0);
        handshake.setSoTimeout(1); // a close would have arrived by now
        assertThrows(SocketTimeoutException.class, handshake.getInputStream()::readAllBytes);
    }

    @Test
    void when_aNodeIsFrozen_then_allRequestsFailAtTheFirstConnectTimeout() throws Exception {
        scheme = "https";
        List<CompletableFuture<Response>> responses = sendBurst(40, false);
        accept(16);

        timers.remove().run();

        assertEquals(40, countFailures(responses));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_theServerSendsMoreThanItsResponse_then_thatIsNoResponseToTheNextRequest(boolean isLater)
            throws Exception {
        String stray = "HTTP/1.1 408 Timeout\r\nContent-Length: 0\r\n\r\n";
        Request first = send(0, false);
        try (Socket socket = server.accept()) {
            respond(socket, isLater ? OK : OK + stray);
            assertEquals("ok", body(first));
            socket.getOutputStream().write((isLater ? stray : "").getBytes(US_ASCII));
            assertClosed(socket);
        }
        Request second = send(0, false);
        try (Socket socket = server.accept()) {
            respond(socket, OK);
            assertEquals("ok", body(second));
        }
    }

    @Test
    void when_aLargeBodyIsRefusedEarly_then_theResponseArrives_andTheRestIsNotSent() throws Exception {
        Request request = send(64 << 20, false);
        try (Socket socket = server.accept()) {
            respond(socket, "HTTP/1.1 413 x\r\nContent-Length: 0\r\n\r\n");
            assertEquals(413, request.response().join().status());
            assertTrue(socket.getInputStream().readAllBytes().length < 64 << 20);
        }
    }

    @Test
    void when_aRequestIsCancelled_then_itsConnectionCloses_andItKnowsThatItWasSent() throws Exception {
        Request request = send(0, false);
        try (Socket socket = server.accept()) {
            respond(socket, "");
            request.cancel();
            assertClosed(socket);
            assertTrue(request.stop());
        }
    }

    @Test
    void when_aRequestWasStopped_then_itIsNeverSent() throws Exception {
        URI node = URI.create("http://127.0.0.1:" + server.getLocalPort());
        Request stopped = new Request(node, "DELETE", "/a", Map.of(), new byte[0], false);
        assertFalse(stopped.stop());
        connections.send(stopped, Duration.ofMinutes(1), false);
        try (Socket socket = server.accept()) {
            connections.close();
            assertClosed(socket);
        }
    }

    @Test
    void when_aStreamBreaks_then_itsBytesPrecedeTheFailure() throws Exception {
        Request request = send(0, true);
        try (Socket socket = server.accept()) {
            respond(socket, STREAM);
        }
        BodyStream stream = request.response().join().stream();
        assertEquals("ab", new String(stream.read().join(), US_ASCII));
        assertInstanceOf(
                EOFException.class,
                assertThrows(CompletionException.class, stream.read()::join).getCause());
    }

    @Test
    void when_aStreamedResponseIsDiscarded_then_itsConnectionCloses() throws Exception {
        Request request = send(0, true);
        try (Socket socket = server.accept()) {
            respond(socket, STREAM);
            request.response().join();
            request.discard();
            assertClosed(socket);
        }
    }
}
