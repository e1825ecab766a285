package io.trivet.server.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.client.http.CallResult;
import io.trivet.server.config.ConfigException;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

class EndpointsTest {
    @TempDir
    private Path folder;

    @Command
    private static final class Asking {
        @Mixin
        private final Endpoints endpoints;

        Asking(Endpoints endpoints) {
            this.endpoints = endpoints;
        }
    }

    private static Endpoints parsed(Map<String, String> environment, String... arguments) {
        Asking command = new Asking(new Endpoints(environment, null));
        new CommandLine(command).parseArgs(arguments);
        return command.endpoints;
    }

    private static List<String> endpoints(String variable, String... arguments) throws ConfigException {
        return parsed(variable == null ? Map.of() : Map.of("TRIVET_ENDPOINT", variable), arguments).all().stream()
                .map(URI::toString)
                .toList();
    }

    /** Without --ca, what the JDK trusts is trusted. */
    @Test
    void when_anHttpsNodeIsAskedWithoutFilesForTls_then_aConnectionIsTried() {
        Endpoints endpoints = parsed(Map.of());
        URI nobody = URI.create("https://127.0.0.1:" + FreePorts.one());
        CallResult answer =
                endpoints.get(nobody, "/readyz", Duration.ofMinutes(1)).join();
        assertInstanceOf(ConnectException.class, answer.cause());
    }

    /** A handshake that is given up after the client's default of 2 s starts again, so a busy node would never finish one. */
    @Test
    @Tag("gate")
    void when_theOnlyNodeIsSlowToShakeHands_then_theConnectionStaysOpen() throws IOException, ConfigException {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Endpoints endpoints = parsed(Map.of(), "--endpoint=https://127.0.0.1:" + node.getLocalPort());
            try (TrivetClient client = endpoints.connect()) {
                client.async().get("key", options -> {});
                try (Socket connection = node.accept()) {
                    connection.setSoTimeout(3_000);
                    assertThrows(SocketTimeoutException.class, connection.getInputStream()::readAllBytes);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8001,        http://127.0.0.1:8001",
        "localhost:8001,        http://localhost:8001",
        "[::1]:8001,            http://[::1]:8001",
        "trivet_node1:8001,     http://trivet_node1:8001",
        "http://127.0.0.1:80/,  http://127.0.0.1:80",
        "HTTP://LocalHost:8001, http://LocalHost:8001",
        "http://[::1]:8001/,    http://[::1]:8001",
        "http://kv.example.com, http://kv.example.com",
        "http://h:1/v1/cluster, http://h:1",
        "HTTPS://127.0.0.1:80,  https://127.0.0.1:80"
    })
    void when_anEndpointIsWrittenAsPeopleDo_then_itIsUnderstood(String text, String expected) throws Exception {
        assertEquals(List.of(expected), endpoints(null, "--endpoint", text));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1,              127.0.0.1:8001",
        "::1:8001,               127.0.0.1:8001",
        "ftp://127.0.0.1:8001,   127.0.0.1:8001",
        "127.0.0.1:70000,        65535",
        "[:::]:1,                IPv4"
    })
    void when_anEndpointCannotBeAsked_then_theMessageSaysHowToWriteIt(String text, String expected) {
        ParameterException refused = assertThrows(ParameterException.class, () -> endpoints(null, "--endpoint", text));
        assertTrue(refused.getMessage().startsWith("--endpoint has '" + text + "': "), refused.getMessage());
        assertTrue(refused.getMessage().contains(expected), refused.getMessage());
    }

    @Test
    void when_severalSourcesNameNodes_then_theNearestCounts() throws Exception {
        // Which member a node is may be said by --set.
        Path file = Files.writeString(folder.resolve("shared.yaml"), """
                members:
                  - {id: node1, raft: "a:1", http: "a:2"}
                  - {id: node2, raft: "[::1]:1", http: "[::1]:2"}
                """);
        String config = file.toString();
        assertEquals(
                List.of("http://c:1", "http://d:1"),
                endpoints("v:1", "--config", config, "--endpoint", "c:1", "--endpoint", "d:1"));
        assertEquals(List.of("http://a:2", "http://[::1]:2"), endpoints("v:1", "--config", config));
        assertEquals(List.of("http://v:1", "http://w:1", "http://x:1"), endpoints(" v:1, w:1\thttp://x:1 "));
        assertThrows(ParameterException.class, () -> endpoints(","));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ENDPOINT", "CONFIG", "CA", "CERT", "KEY", "TOKEN", "TOKEN_FILE"})
    void when_aVariableIsEmpty_then_itIsRefused(String name) {
        Map<String, String> environment = new HashMap<>(Map.of("TRIVET_ENDPOINT", "a:1"));
        environment.put("TRIVET_" + name, "");
        Endpoints endpoints = parsed(environment);
        String message =
                assertThrows(ParameterException.class, endpoints::connect).getMessage();
        assertTrue(message.startsWith("TRIVET_" + name + " is empty"), message);
    }

    @Test
    void when_bothVariablesHaveAToken_then_onlyTheOptionDecides() throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "filed");
        Map<String, String> both = Map.of("TRIVET_TOKEN", "own", "TRIVET_TOKEN_FILE", file.toString());
        assertThrows(ParameterException.class, parsed(both)::token);
        assertEquals("filed", parsed(both, "--token-file=" + file).token());
    }

    @Test
    void when_theConfigurationHasTls_then_itsMembersAreAskedWithIt() throws Exception {
        Path file = Files.writeString(folder.resolve("tls.yaml"), """
                members: [{id: node1, raft: "a:1", http: "a:2"}]
                http: {tls: {certificate: a.crt, key: a.key}}
                """);
        assertEquals(List.of("https://a:2"), endpoints(null, "--config", file.toString()));
    }

    @Test
    void when_noFileIsNamed_then_theJvmDecidesWhomToTrust() {
        Endpoints endpoints = parsed(Map.of());
        assertNull(endpoints.tls());
        assertThrows(ParameterException.class, parsed(Map.of(), "--cert", "a.crt")::tls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void when_aFileHasTheToken_then_itIsShownToTheNodes(Charset charset) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "\uFEFFsecret\r\n", charset);
        Endpoints endpoints = parsed(Map.of(), "--token-file", file.toString());
        assertEquals("secret", endpoints.token());
        Files.delete(file);
        assertEquals("secret", endpoints.token());

        Endpoints later = parsed(Map.of(), "--token-file", file.toString());
        assertThrows(ParameterException.class, later::token);
    }

    @Test
    void when_theVariableIsWrong_then_itIsNamed() {
        ParameterException refused = assertThrows(ParameterException.class, () -> endpoints("ftp://a:1"));
        assertTrue(refused.getMessage().startsWith("TRIVET_ENDPOINT has"), refused.getMessage());
    }

    @Test
    void when_theConfigurationNamesNoMember_then_itIsRefused() throws Exception {
        Path file = Files.writeString(folder.resolve("wrong.yaml"), "members:\n  - {id: node1}\n");
        assertThrows(ConfigException.class, () -> endpoints(null, "--config", file.toString()));
    }
}
