package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that talk to a node over TLS. */
class HttpTlsTest {
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create("clients'", Duration.ofDays(1));
    private static final String ROOT = "the-root-token-of-this-test";
    private static final SSLContext TRUSTING = TestTls.trusting(AUTHORITY);

    @TempDir
    private Path folder;

    @AutoClose
    private TestNode node;

    /** Starts a node, and waits until it serves. */
    private void start(HttpClient client, String... overrides) throws Exception {
        List<String> all = new ArrayList<>(TestTls.write(AUTHORITY, folder, "http"));
        all.addAll(List.of(overrides));
        Path own = Files.createTempDirectory(folder, "node"); // each has ports of its own
        node = new TestNode(own, all.toArray(String[]::new));
        Poll.until(() -> isReady(client));
    }

    /** On a busy machine the first handshake may take longer than the node waits for it. */
    private boolean isReady(HttpClient client) throws Exception {
        try {
            return get(client, "/readyz").statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private static HttpClient client(SSLContext context, Version version) {
        return HttpClient.newBuilder().sslContext(context).version(version).build();
    }

    private URI uri(String path) {
        return URI.create("https://localhost:" + node.port() + path);
    }

    private HttpResponse<byte[]> get(HttpClient client, String path) throws Exception {
        return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofByteArray());
    }

    @ParameterizedTest
    @Tag("gate")
    @EnumSource(Version.class)
    void when_clientSpeaksEitherVersion_then_valuesOfAnySizeArriveWhole(Version version) throws Exception {
        HttpClient client = client(TRUSTING, version);
        start(client);
        Random random = new Random(5);
        List<byte[]> values = new ArrayList<>();
        List<CompletableFuture<HttpResponse<Void>>> puts = new ArrayList<>();
        for (int size : new int[] {0, 1, 16_383, 16_384, 16_385, 100_000, 1 << 20, 1 << 20, 7}) {
            byte[] value = new byte[size];
            random.nextBytes(value);
            puts.add(client.sendAsync(
                    HttpRequest.newBuilder(uri("/v1/kv/" + values.size()))
                            .PUT(BodyPublishers.ofByteArray(value))
                            .build(),
                    BodyHandlers.discarding()));
            values.add(value);
        }
        for (int i = 0; i < values.size(); i++) {
            assertEquals(201, puts.get(i).get().statusCode());
            HttpResponse<byte[]> got = get(client, "/v1/kv/" + i);
            assertEquals(version, got.version());
            assertArrayEquals(values.get(i), got.body());
        }
    }

    @ParameterizedTest
    @Tag("gate")
    @EnumSource(Version.class)
    void when_etcdsClientAsksForTheMembers_then_theirAddressesHaveTls(Version version) throws Exception {
        HttpClient client = client(TRUSTING, version);
        start(client);
        HttpRequest list = HttpRequest.newBuilder(uri("/v3/cluster/member/list"))
                .POST(BodyPublishers.ofString("{}"))
                .build();
        String members = client.send(list, BodyHandlers.ofString()).body();
        assertTrue(members.contains("\"clientURLs\":[\"https://"), members);
    }

    @Test
    void when_clientDoesWithout_then_itIsToldOrServed() throws Exception {
        start(client(TRUSTING, Version.HTTP_2), "http.tls.optional=false");
        assertTrue(plain("/readyz").contains("this port speaks TLS"));
        node.close();
        start(client(TRUSTING, Version.HTTP_2), "http.tls.optional=true");
        assertTrue(plain("/livez").startsWith("HTTP/1.1 200"));
    }

    private String plain(String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", node.port())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void when_clientsNeedCertificate_then_thoseWithoutAreTurnedAway() throws Exception {
        Path ca = clientAuthority();
        SSLContext known = certified("me", ca);
        start(client(known, Version.HTTP_2), "http.tls.client_ca=" + ca);
        assertThrows(IOException.class, () -> get(client(TRUSTING, Version.HTTP_2), "/readyz"));
        assertEquals(200, get(client(known, Version.HTTP_1_1), "/readyz").statusCode());
    }

    /** As with etcd, for programs such as the API server of Kubernetes that have a certificate and no token. */
    @ParameterizedTest
    @Tag("gate")
    @EnumSource(Version.class)
    void when_clientHasNoToken_then_itsCertificateNamesIt(Version version) throws Exception {
        Path ca = clientAuthority();
        HttpClient billing = client(certified("billing", ca), version);
        start(billing, "http.tls.client_ca=" + ca, "auth.root_token=" + ROOT, "auth.client_certificates=true");
        assertEquals(403, get(billing, "/v1/kv/billing/a").statusCode(), "before there is a token with the name");
        String id = makeToken(billing, "billing");
        assertEquals(404, get(billing, "/v1/kv/billing/a").statusCode());
        assertEquals(403, get(billing, "/v1/kv/other").statusCode());
        assertEquals(
                403,
                get(client(certified("else", ca), version), "/v1/kv/billing/a").statusCode());
        String wrong = "Bearer x";
        assertEquals(401, send(billing, "GET", "/v1/kv/billing/a", "", wrong).statusCode(), "the header goes first");
        makeToken(billing, "billing");
        assertEquals(403, get(billing, "/v1/kv/billing/a").statusCode(), "two tokens have the name");
        assertEquals(
                204,
                send(billing, "DELETE", "/v1/auth/tokens/" + id, "", "Bearer " + ROOT)
                        .statusCode());
        assertEquals(404, get(billing, "/v1/kv/billing/a").statusCode());
    }

    /** A client may use one port for connections to several addresses of a node. */
    @Test
    @Tag("gate")
    void when_anotherConnectionHasTheSamePort_then_eachHasItsOwnCertificate() throws Exception {
        Path ca = clientAuthority();
        SSLContext billing = certified("billing", ca);
        HttpClient client = client(billing, Version.HTTP_1_1);
        int port = FreePorts.one();
        start(
                client,
                "http.tls.client_ca=" + ca,
                "auth.root_token=" + ROOT,
                "auth.client_certificates=true",
                "members[0].http=127.0.0.1:" + port,
                "cluster.form=true",
                "http.tls.optional=false",
                "http.listen=0.0.0.0:" + port);
        makeToken(client, "billing");
        try (Socket other = connect(certified("else", ca), "127.0.0.1", 0)) {
            assertEquals("403", status(other));
            try (Socket known = connect(billing, "127.0.0.2", other.getLocalPort())) {
                assertEquals("404", status(known));
                assertEquals("403", status(other));
            }
        }
    }

    private Socket connect(SSLContext context, String node, int ownPort) throws IOException {
        Socket socket = new Socket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress("127.0.0.1", ownPort));
        socket.connect(new InetSocketAddress(node, this.node.port()));
        return context.getSocketFactory().createSocket(socket, node, this.node.port(), true);
    }

    private static String status(Socket client) throws IOException {
        client.getOutputStream()
                .write("HEAD /v1/kv/billing/a HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) client.getInputStream().read());
        }
        return head.substring("HTTP/1.1 ".length(), "HTTP/1.1 ".length() + 3);
    }

    private Path clientAuthority() throws Exception {
        Path ca = folder.resolve("clients.crt");
        AUTHORITY.own().write(ca, folder.resolve("clients.key"));
        return ca;
    }

    private SSLContext certified(String name, Path ca) throws Exception {
        Path own = folder.resolve(name + ".crt");
        Path key = folder.resolve(name + ".key");
        AUTHORITY.issue(name, List.of(), Duration.ofDays(1)).write(own, key);
        return KeyMaterial.read(own, key, ca).context();
    }

    private String makeToken(HttpClient client, String name) throws Exception {
        String body = "{\"name\":\"" + name + "\",\"allow\":[{\"access\":\"read\",\"prefix\":\"billing/\"}]}";
        HttpResponse<String> made = send(client, "POST", "/v1/auth/tokens", body, "Bearer " + ROOT);
        assertEquals(201, made.statusCode(), made.body());
        return made.body().replaceAll(".*\"id\":\"([^\"]+).*\\s*", "$1");
    }

    private HttpResponse<String> send(HttpClient client, String method, String path, String body, String token)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri(path))
                .method(method, BodyPublishers.ofString(body))
                .header("Authorization", token)
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    /** More at once than any buffer holds: what was decrypted already causes no event of the socket. */
    @Test
    @Tag("gate")
    void when_requestsArePipelined_then_eachIsAnswered() throws Exception {
        start(client(TRUSTING, Version.HTTP_2));
        String request = "GET /livez HTTP/1.1\r\nHost: x\r\n";
        int requests = 4000;
        try (Socket socket = TRUSTING.getSocketFactory().createSocket("127.0.0.1", node.port())) {
            socket.setSoTimeout(30_000);
            String all = (request + "\r\n").repeat(requests - 1) + request + "Connection: close\r\n\r\n";
            socket.getOutputStream().write(all.getBytes(StandardCharsets.US_ASCII));
            String answers = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertEquals(requests, answers.split("HTTP/1.1 200 OK", -1).length - 1);
        }
    }

    @Test
    @Tag("gate")
    void when_clientStopsDuringTheHandshake_then_itIsCutOff() throws Exception {
        start(client(TRUSTING, Version.HTTP_2), "http.request_header_timeout=2s");
        for (byte[] beginning : new byte[][] {{}, {22, 3, 1, 1, 0, 1}}) {
            try (Socket socket = new Socket("127.0.0.1", node.port())) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write(beginning);
                assertEquals(0, socket.getInputStream().readAllBytes().length);
            }
        }
    }

    @Test
    void when_certificateIsRenewed_then_newConnectionsSeeItAndNoneFails() throws Exception {
        start(client(TRUSTING, Version.HTTP_2));
        BigInteger old = serial();
        TestTls.write(AUTHORITY, folder, "http");
        BigInteger now = serial();
        for (long end = System.nanoTime() + 30_000_000_000L; now.equals(old) && System.nanoTime() < end; ) {
            now = serial();
        }
        assertTrue(!now.equals(old), "the old certificate is still shown");
    }

    private BigInteger serial() throws IOException {
        try (SSLSocket socket = (SSLSocket) TRUSTING.getSocketFactory().createSocket("127.0.0.1", node.port())) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
        }
    }
}
