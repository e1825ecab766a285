package io.trivet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS connections that end badly. The test plays a TCP balancer, and the node behind it. */
class TlsFailuresTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nwhole";

    private final SSLContext context = SelfSigned.context();
    private ServerSocket balancer;
    private TrivetClient client;

    @BeforeEach
    void start() throws IOException {
        balancer = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        balancer.setSoTimeout(60_000); // for a retry that never comes
        client = builder().build();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        balancer.close();
    }

    private TrivetClientBuilder builder() {
        return TrivetClient.builder("https://127.0.0.1:" + balancer.getLocalPort())
                .sslContext(context)
                .connectTimeout(Duration.ofDays(1))
                .timeout(Duration.ofDays(1));
    }

    /** Closing the result leaves the TCP connection open. */
    private SSLSocket node(Socket connection, String protocol) throws IOException {
        SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(connection, null, false);
        tls.setEnabledProtocols(new String[] {protocol});
        return tls;
    }

    private static void respond(SSLSocket tls, String response) throws IOException {
        FakeNode.read(tls.getInputStream());
        tls.getOutputStream().write(response.getBytes(UTF_8));
    }

    /** Ends the connection with a FIN. A plain close would reset it if bytes are unread. */
    private static void finish(Socket connection) throws IOException {
        connection.shutdownOutput();
        connection.getInputStream().readAllBytes();
    }

    private void assertRetried(CompletableFuture<Optional<KeyValue>> get) throws Exception {
        try (Socket connection = balancer.accept()) {
            respond(node(connection, "TLSv1.3"), OK);
            assertEquals("whole", get.get().orElseThrow().text());
        }
    }

    private static Throwable failure(CompletableFuture<?> call) {
        return assertThrows(ExecutionException.class, call::get).getCause();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"FIN, ''", "RST, ''", "close_notify, 15030300020100", "internal_error, 15030300020250"})
    void when_aHandshakeIsAborted_then_theCallIsRetried(String how, String alert) throws Exception {
        CompletableFuture<Optional<KeyValue>> get = client.async().get("a");
        try (Socket connection = balancer.accept()) {
            assertTrue(connection.getInputStream().read() >= 0);
            connection.getOutputStream().write(HexFormat.of().parseHex(alert));
            if (how.equals("RST")) {
                connection.setSoLinger(true, 0);
            } else {
                finish(connection);
            }
        }
        assertRetried(get);
    }

    @Test
    void when_aHandshakeIsAborted_then_aClientThatFailsFastTakesItAsARefusal() throws Exception {
        try (TrivetClient fast = builder().failFast().build()) {
            CompletableFuture<?> put = fast.async().put("a", "1");
            balancer.accept().close();
            assertEquals(TrivetException.class, failure(put).getClass(), "nothing was sent");
        }
    }

    @Test
    void when_aRecordIsCorrupt_then_theCallIsRetried() throws Exception {
        CompletableFuture<Optional<KeyValue>> get = client.async().get("a");
        try (Socket connection = balancer.accept()) {
            respond(node(connection, "TLSv1.3"), "");
            connection.getOutputStream().write(HexFormat.of().parseHex("1703030020" + "00".repeat(32)));
            assertRetried(get);
        }
    }

    @Test
    void when_theServerSpeaksNoTls_then_theCallFailsAtOnce() throws Exception {
        CompletableFuture<?> get = client.async().get("a");
        try (Socket connection = balancer.accept()) {
            connection.getOutputStream().write(FakeNode.answer(400, "").getBytes(UTF_8));
            String message = String.valueOf(failure(get).getMessage());
            assertTrue(message.contains("recognized SSL message"), message);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void when_theClientHasNoCertificate_then_aWriteFailsAtOnce_andWasNotApplied(String protocol) throws Exception {
        try (TrivetClient anonymous = builder().sslContext(SelfSigned.trust()).build()) {
            CompletableFuture<?> put = anonymous.async().put("a", "1");
            try (Socket connection = balancer.accept()) {
                SSLSocket tls = node(connection, protocol);
                tls.setNeedClientAuth(true);
                assertThrows(SSLHandshakeException.class, tls::startHandshake);

                assertEquals(TrivetException.class, failure(put).getClass());
                assertInstanceOf(SSLHandshakeException.class, failure(put).getCause());
            }
        }
    }

    @Test
    void when_aRenegotiationFailsAfterAWrite_then_itsOutcomeIsUnknown() throws Exception {
        try (TrivetClient anonymous = builder().sslContext(SelfSigned.trust()).build()) {
            CompletableFuture<?> removal = anonymous.async().removeMember("node4");
            try (Socket connection = balancer.accept()) {
                SSLSocket tls = node(connection, "TLSv1.2");
                respond(tls, "");
                tls.getSession().invalidate();
                tls.setNeedClientAuth(true);
                tls.startHandshake();
                assertThrows(IOException.class, tls.getInputStream()::read);

                assertInstanceOf(OutcomeUnknownException.class, failure(removal));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void when_aBodyWithoutLengthEndsWithoutCloseNotify_then_itIsNotTheValue(String protocol) throws Exception {
        CompletableFuture<Optional<KeyValue>> get = client.async().get("a");
        try (Socket connection = balancer.accept()) {
            respond(node(connection, protocol), "HTTP/1.1 200 OK\r\n\r\nwho");
            finish(connection);
        }
        assertRetried(get);
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.2, true", "TLSv1.3, true", "TLSv1.3, false"})
    void when_aBodyEndsWithCloseNotifyOrAtItsLength_then_itIsTheValue(String protocol, boolean notifies)
            throws Exception {
        CompletableFuture<Optional<KeyValue>> get = client.async().get("a");
        try (Socket connection = balancer.accept()) {
            SSLSocket tls = node(connection, protocol);
            respond(tls, notifies ? "HTTP/1.1 200 OK\r\n\r\nwhole" : OK);
            (notifies ? tls : connection).shutdownOutput();
            assertEquals("whole", get.get().orElseThrow().text());
        }
    }

    @Test
    void when_theClientIsClosed_then_itsIdleConnectionsEndWithCloseNotify() throws Exception {
        CompletableFuture<?> get = client.async().get("a");
        try (Socket connection = balancer.accept()) {
            respond(node(connection, "TLSv1.2"), OK);
            get.get();
            client.close();
            assertEquals(21, connection.getInputStream().read(), "the content type of an alert");
        }
    }
}
