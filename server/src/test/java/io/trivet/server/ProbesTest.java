package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.http.HttpServer;
import io.trivet.server.memory.NodeInsides;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes that tools around etcd send. */
@Tag("gate")
class ProbesTest {
    @TempDir
    private Path folder;

    private static String get(TestNode node, String target) {
        HttpResponse<String> response = node.send("GET", target, null);
        return response.statusCode() + " " + response.body().strip();
    }

    @Test
    void when_aNodeHasNoQuorum_then_onlyLocalProbesPass() throws Exception {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.stop(1);
            cluster.stop(2);
            Poll.until(() -> cluster.ask(0, "GET", "/readyz", "").status() != 200);
            for (String target : List.of(
                    "/health?serializable=true",
                    "/health?exclude=NOSPACE&serializable=true",
                    "/livez?verbose",
                    "/readyz?exclude=linearizable_read",
                    "/readyz/serializable_read")) {
                assertEquals(200, cluster.ask(0, "GET", target, "").status(), target);
            }
            for (String target : List.of(
                    "/health",
                    "/health?serializable=false",
                    "/readyz?exclude=data_corruption",
                    "/readyz/linearizable_read")) {
                assertEquals(503, cluster.ask(0, "GET", target, "").status(), target);
            }
        }
    }

    @Test
    void when_grpcClientsAreSentAway_then_theNodeIsNotReady() throws Exception {
        try (TestCluster cluster = new TestCluster(folder)) {
            HttpServer http = new NodeInsides(cluster.node(0)).http();
            for (boolean servesGrpc : List.of(false, true)) {
                http.serveGrpc(servesGrpc);
                for (String target : List.of("/readyz", "/health")) {
                    assertEquals(
                            servesGrpc ? 200 : 503,
                            cluster.ask(0, "GET", target, "").status(),
                            target);
                }
            }
        }
    }

    @Test
    void when_thereIsNoSpace_then_healthFailsUnlessThatIsExcluded() throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_store=8MiB", "storage.write_buffer=1MiB")) {
            assertEquals(
                    "200 [+]serializable_read ok\n[+]linearizable_read ok\n[+]data_corruption ok\nok",
                    get(node, "/readyz?verbose"));
            byte[] value = new byte[200_000];
            Random random = new Random(1);
            for (int i = 0, status = 201; status == 201; i++) {
                random.nextBytes(value);
                status = node.send("PUT", "/v1/kv/" + i, Base64.getEncoder().encodeToString(value))
                        .statusCode();
            }
            assertEquals("503 {\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}", get(node, "/health"));
            assertEquals(
                    "200 {\"health\":\"true\",\"reason\":\"\"}", get(node, "/health?exclude=CORRUPT&exclude=NOSPACE"));
        }
    }

    @Test
    void when_probesHaveTheirOwnListener_then_itNeedsNoTokenAndHasNothingElse() throws Exception {
        String address = "127.0.0.1:" + FreePorts.some(1).get(0);
        try (TestNode node =
                new TestNode(folder, "http.probe_listen=" + address, "auth.root_token=root-token-of-the-tests")) {
            node.awaitReady();
            HttpClient client = HttpClient.newHttpClient();
            Map<String, Integer> statuses = Map.of(
                    "/livez",
                    200,
                    "/readyz",
                    200,
                    "/health?serializable=true",
                    200,
                    "/metrics",
                    200,
                    "/v1/kv",
                    404,
                    "/v1/cluster",
                    404,
                    "/v1/snapshot",
                    404,
                    "/",
                    404);
            for (Map.Entry<String, Integer> expected : statuses.entrySet()) {
                HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + expected.getKey()))
                        .build();
                assertEquals(
                        expected.getValue(),
                        client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode(),
                        expected.getKey());
            }
        }
    }

    /** They send nothing, half a request, or half a body. The probe would otherwise wait behind all of them. */
    @Test
    void when_connectionsToTheProbesAreSilent_then_theyGiveWay() throws Exception {
        int port = FreePorts.some(1).get(0);
        List<String> beginnings =
                List.of("", "GET /livez HTTP/1.1\r\nHo", "GET /livez HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n");
        List<Socket> silent = new ArrayList<>();
        try (TestNode node = new TestNode(folder, "http.probe_listen=127.0.0.1:" + port)) {
            node.awaitReady();
            for (int i = 0; i < 600; i++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
                silent.get(i).getOutputStream().write(beginnings.get(i % 3).getBytes(StandardCharsets.US_ASCII));
            }
            HttpRequest probe = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/livez"))
                    .timeout(Duration.ofSeconds(30))
                    .build();
            assertEquals(
                    200,
                    HttpClient.newHttpClient()
                            .send(probe, HttpResponse.BodyHandlers.discarding())
                            .statusCode());
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
