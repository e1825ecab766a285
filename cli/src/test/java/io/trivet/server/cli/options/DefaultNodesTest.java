package io.trivet.server.cli.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.trivet.client.TrivetException;
import io.trivet.server.config.ConfigException;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** Four free ports stand for 8001 to 8003 and 8080. The tests name them by their positions. */
class DefaultNodesTest {
    private final List<Integer> ports = FreePorts.some(4);
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<Integer> withToken = new CopyOnWriteArrayList<>();

    @Command
    private static final class Asking {
        @Mixin
        private final Endpoints endpoints;

        Asking(Endpoints endpoints) {
            this.endpoints = endpoints;
        }
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    private void listen(int at, HttpHandler handler) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(at)), 0);
        server.createContext("/", handler);
        server.start();
        servers.add(server);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.getResponseHeaders()
                .add("Content-Type", status == 200 ? "application/json" : "application/problem+json");
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    /** All clusters have the same ID, as by default. */
    private String status(int at, int... members) {
        return Arrays.stream(members)
                .mapToObj(member -> "{\"id\":\"n" + member + "\",\"raft\":\"r:" + member + "\",\"http\":\"127.0.0.1:"
                        + ports.get(member) + "\"}")
                .collect(Collectors.joining(
                        ",", "{\"cluster_id\":\"trivet\",\"node\":\"n" + at + "\",\"members\":[", "]}"));
    }

    private void node(int at, int... members) throws IOException {
        listen(at, exchange -> respond(exchange, 200, status(at, members)));
    }

    private void nodeWithTokens(int at, int... members) throws IOException {
        listen(at, exchange -> {
            if (exchange.getRequestHeaders().containsKey("Authorization")) {
                withToken.add(at);
                respond(exchange, 200, status(at, members));
            } else {
                respond(exchange, 401, "{\"code\":\"unauthenticated\",\"detail\":\"no token\"}");
            }
        });
    }

    private Endpoints endpoints(String... arguments) {
        String defaults = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        Asking command = new Asking(new Endpoints(null, null, defaults));
        new CommandLine(command).parseArgs(arguments);
        return command.endpoints;
    }

    private List<Integer> used(String... arguments) throws ConfigException {
        return endpoints(arguments).all().stream()
                .map(url -> ports.indexOf(url.getPort()))
                .toList();
    }

    private void assertRefused(int one, int other, String... arguments) {
        String message =
                assertThrows(ParameterException.class, () -> used(arguments)).getMessage();
        for (String part : List.of(":" + ports.get(one), ":" + ports.get(other), "--endpoint")) {
            assertTrue(message.contains(part), message);
        }
    }

    @Test
    void when_nothingListens_then_aFailureNamesAllPorts_andNoCommandWaitsForThem() throws Exception {
        assertEquals(List.of(0, 1, 2, 3), used());
        assertThrows(TrivetException.class, endpoints()::requireKnownCluster);
        endpoints("--endpoint", "127.0.0.1:" + ports.get(0)).requireKnownCluster();
    }

    @Test
    void when_oneClusterRuns_then_onlyItsMembersAreUsed() throws Exception {
        node(1, 0, 1, 2);
        assertEquals(List.of(1), used());
        node(2, 0, 1, 2);
        assertEquals(List.of(1, 2, 0), used());
        listen(3, exchange -> respond(exchange, 200, "a shop"));
        assertEquals(List.of(1, 2, 0), used());
    }

    @Test
    void when_twoClustersRun_then_theUserMustChoose() throws Exception {
        node(0, 0, 1, 2);
        node(3, 3);
        assertRefused(0, 3);
        assertEquals(List.of(3), used("--endpoint", "127.0.0.1:" + ports.get(3)));
    }

    @Test
    void when_anotherClusterHasAMembersPort_then_theUserMustChoose() throws Exception {
        node(0, 0, 1, 2);
        node(1, 1, 3);
        listen(2, exchange -> respond(exchange, 200, status(2, 0, 1, 2).replace("trivet", "other")));
        assertRefused(0, 2);
    }

    /** As two containers of one image. */
    @Test
    void when_twoSingleNodesLookTheSame_then_theUserMustChoose() throws Exception {
        node(0, 0);
        listen(1, exchange -> respond(exchange, 200, status(0, 0)));
        assertRefused(0, 1);
    }

    @Test
    void when_aNewMemberIsStarting_then_theOthersAreUsed() throws Exception {
        node(0, 0, 1);
        node(1, 0, 1);
        listen(2, exchange -> respond(exchange, 503, "{\"code\":\"starting\"}"));
        assertEquals(List.of(0, 1), used());
    }

    @Test
    @Tag("gate")
    void when_theFirstClusterHangs_then_anotherDoesNotTakeItsPlace() throws Exception {
        listen(0, exchange -> {});
        node(3, 3);
        assertRefused(0, 3);
    }

    @Test
    void when_nodesNeedAToken_then_onlyTheFirstGetsIt(@TempDir Path folder) throws Exception {
        String token = Files.writeString(folder.resolve("token"), "secret").toString();
        for (int at = 0; at < 3; at++) {
            nodeWithTokens(at, 0, 1, 2);
        }
        assertEquals(List.of(0), used());
        assertEquals(List.of(0, 1, 2), used("--token-file", token));
        nodeWithTokens(3, 3);
        assertRefused(0, 3, "--token-file", token);
        assertEquals(List.of(0, 0), withToken);
    }
}
