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
import java.util.List;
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
    private static final String DEFAULT = "127.0.0.1:" + FreePorts.one();

    @TempDir
    private Path folder;

    @Command
    private static final class Asking {
        @Mixin
        private final Endpoints endpoints;

        Asking(String variable) {
            endpoints = new Endpoints(variable, null, DEFAULT);
        }
    }

    private static List<String> endpoints(String variable, String... arguments) throws ConfigException {
        Asking command = new Asking(variable);
        new CommandLine(command).parseArgs(arguments);
        return command.endpoints.all().stream().map(URI::toString).toList();
    }

    /** Without --ca, what the JDK trusts is trusted. */
    @Test
    void when_anHttpsNodeIsAskedWithoutFilesForTls_then_aConnectionIsTried() {
        Asking command = new Asking(null);
        new CommandLine(command).parseArgs();
        URI nobody = URI.create("https://127.0.0.1:" + FreePorts.one());
        CallResult answer =
                command.endpoints.get(nobody, "/readyz", Duration.ofMinutes(1)).join();
        assertInstanceOf(ConnectException.class, answer.cause());
    }

    /** A handshake that is given up after the client's default of 2 s starts again, so a busy node would never finish one. */
    @Test
    @Tag("gate")
    void when_theOnlyNodeIsSlowToShakeHands_then_theConnectionStaysOpen() throws IOException, ConfigException {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Asking command = new Asking("https://127.0.0.1:" + node.getLocalPort());
            new CommandLine(command).parseArgs();
            try (TrivetClient client = command.endpoints.connect()) {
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
        assertEquals(List.of("http://" + DEFAULT), endpoints(""));
        assertEquals(List.of("http://" + DEFAULT), endpoints(null));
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
        Asking command = new Asking("");
        new CommandLine(command).parseArgs();
        assertNull(command.endpoints.tls());
        new CommandLine(command).parseArgs("--cert", "a.crt");
        assertThrows(ParameterException.class, command.endpoints::tls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void when_aFileHasTheToken_then_itIsShownToTheNodes(Charset charset) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "\uFEFFsecret\r\n", charset);
        Asking command = new Asking("");
        new CommandLine(command).parseArgs("--token-file", file.toString());
        assertEquals("secret", command.endpoints.token());
        Files.delete(file);
        assertEquals("secret", command.endpoints.token());

        Asking later = new Asking("");
        new CommandLine(later).parseArgs("--token-file", file.toString());
        assertThrows(ParameterException.class, later.endpoints::token);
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
