package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a certificate that only some know. */
class TlsTest {
    private final SSLContext context = SelfSigned.context();
    private HttpsServer server;
    private volatile String protocol = "TLSv1.3";
    private volatile byte[] echoed;

    @BeforeEach
    void start() throws Exception {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters tls = context.getDefaultSSLParameters();
                tls.setProtocols(new String[] {protocol});
                parameters.setSSLParameters(tls);
            }
        });
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Kv-Revision", "7");
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write(new byte[] {'o', 'k'});
            exchange.close();
        });
        server.createContext("/v1/txn", exchange -> {
            echoed = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, echoed.length);
            exchange.getResponseBody().write(echoed);
            exchange.close();
        });
        server.createContext("/v1/snapshot", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(echoed);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private TrivetClientBuilder client() {
        return client("127.0.0.1");
    }

    private TrivetClientBuilder client(String host) {
        return TrivetClient.builder(
                "https://" + host + ":" + server.getAddress().getPort());
    }

    @Test
    void when_theCertificateIsTrusted_then_theClientTalksToTheNode() {
        try (TrivetClient client = client().sslContext(context).build()) {
            assertEquals("ok", client.get("a").orElseThrow().text());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void when_bodiesSpanManyRecords_then_theyArriveWhole(String version) {
        protocol = version;
        String text = IntStream.range(0, 200_000).mapToObj(String::valueOf).collect(Collectors.joining(","));
        ByteArrayOutputStream streamed = new ByteArrayOutputStream();
        try (TrivetClient client = client().sslContext(context).build()) {
            assertEquals(text, client.transact(text.getBytes(StandardCharsets.UTF_8)));
            client.backup(streamed);
        }
        assertEquals(text, streamed.toString(StandardCharsets.UTF_8));
    }

    /** The certificate is for the address as well, which does not count. */
    @Test
    void when_aHostIsReachedAtItsSecondAddress_then_theCertificateHasToBeForItsName() {
        try (TrivetClient client = client("several.test").sslContext(context).build()) {
            assertEquals("ok", client.get("a").orElseThrow().text());
        }
        try (TrivetClient client = client("with_underscore").sslContext(context).build()) {
            TrivetException e = assertThrows(TrivetException.class, () -> client.get("a"));
            assertTrue(e.getCause() instanceof SSLHandshakeException, e.toString());
        }
    }

    @Test
    void when_theCertificateIsUnknown_then_theClientSaysSo_andDoesNotTryForLong() {
        try (TrivetClient client = client().timeout(Duration.ofDays(1)).build()) {
            TrivetException e = assertThrows(TrivetException.class, () -> client.put("a", "1"));
            assertTrue(e.getCause() instanceof SSLHandshakeException, e.toString());
            assertEquals(TrivetException.class, e.getClass(), "nothing was sent");
        }
    }
}
