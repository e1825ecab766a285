package io.trivet.server.cli.options;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class InstalledNodeTest {
    private static final String MEMBERS = """
            members:
              - {id: a, raft: "a:7001", http: "a:8001"}
              - {id: b, raft: "b:7001", http: "b:8001"}
            """;

    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    /** The program on the default port. */
    private HttpServer server;

    private volatile byte[] description = "{\"info\": {\"title\": \"Shop\"}}".getBytes(StandardCharsets.UTF_8);

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/openapi.json", exchange -> {
            exchange.sendResponseHeaders(200, description.length);
            exchange.getResponseBody().write(description);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String local() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    @Command
    private static final class Asking {
        @Mixin
        private final Endpoints endpoints;

        Asking(Endpoints endpoints) {
            this.endpoints = endpoints;
        }
    }

    private Path write(String configuration) throws Exception {
        return Files.writeString(folder.resolve("trivet.yaml"), configuration);
    }

    private List<String> endpoints(String configuration, String variable, String... arguments) throws Exception {
        Asking command = new Asking(new Endpoints(variable, write(configuration).toString(), local()));
        new CommandLine(command).setErr(new PrintWriter(err)).parseArgs(arguments);
        command.endpoints.all(); // some commands ask twice
        return command.endpoints.all().stream().map(URI::getAuthority).toList();
    }

    @Test
    void when_noEndpointIsGiven_then_theInstalledNodeIsAskedFirst() throws Exception {
        assertEquals(List.of("b:8001", "a:8001"), endpoints(MEMBERS + "node_id: b", null));
        assertEquals(
                List.of("127.0.0.1:80", "a:8001", "b:8001"), endpoints(MEMBERS + "http: {listen: '0.0.0.0:80'}", " "));
        assertEquals("", err.toString());
    }

    @Test
    void when_aNodeRunsOnADefaultPort_then_aNoticeNamesBoth_unlessItIsAMember() throws Exception {
        description = Files.readAllBytes(Path.of("../server/src/main/resources/openapi.json"));
        int port = server.getAddress().getPort();
        endpoints(MEMBERS + "http: {listen: '0.0.0.0:" + port + "'}", null);
        endpoints(MEMBERS.replace("b:8001", "localhost:" + port), null);
        endpoints(MEMBERS, "a:8001");
        assertEquals("", err.toString());

        assertEquals(List.of("a:8001", "b:8001"), endpoints(MEMBERS, null));
        assertEquals(
                "trivet: using the installed cluster at http://a:8001 (" + folder.resolve("trivet.yaml")
                        + "), not the node at " + local() + "; choose with --endpoint or TRIVET_ENDPOINT\n",
                err.toString());
    }

    @Test
    void when_anEndpointIsGiven_then_theInstalledNodeIsIgnored() throws Exception {
        assertEquals(List.of("c:1"), endpoints("nonsense", "c:1"));
        assertEquals(List.of("d:1"), endpoints("nonsense", null, "--endpoint", "d:1"));
        assertEquals("", err.toString());
    }

    @Test
    void when_itIsNotConfigured_then_theDefaultPortsAreAsked() throws Exception {
        assertEquals(local(), endpoints("data_dir: /var/lib/trivet", null).get(0));
        assertEquals("", err.toString());
        assertEquals(local(), endpoints(MEMBERS + "nonsense: 1", null).get(0));
        assertTrue(err.toString().contains("nonsense"), err::toString);
    }

    private Endpoints parsed(String installed, String... arguments) {
        Asking command = new Asking(new Endpoints(null, installed, local()));
        new CommandLine(command).setErr(new PrintWriter(err)).parseArgs(arguments);
        return command.endpoints;
    }

    @Test
    void when_aConfigurationHasARootToken_then_onlyItsMembersGetIt_andOnlyInPlaceOfNoLogin() throws Exception {
        trivet("setup", folder.resolve("one").toString(), "a=a", "b=b").succeeds();
        String node = folder.resolve("one/a/trivet.yaml").toString();
        String operator = folder.resolve("one/operator/trivet.yaml").toString();
        String root = Files.readString(folder.resolve("one/a/root-token")).strip();
        Path own = Files.writeString(folder.resolve("own-token"), "own");

        for (Endpoints members : List.of(
                parsed(node), parsed(node, "--endpoint", "https://b:8001"), parsed(null, "--config", operator))) {
            assertEquals(root, members.token());
            assertNotNull(members.tls());
        }
        for (String others : List.of("https://c:8001", "http://b:8001", "https://b:8001,https://b:9")) {
            assertEquals("", parsed(node, "--endpoint", others).token());
            assertEquals(
                    "", parsed(null, "--config", operator, "--endpoint", others).token());
        }
        assertEquals("own", parsed(node, "--token-file", own.toString()).token());
        assertEquals("", parsed(node, "--cert", "me.crt").token());
        Files.delete(folder.resolve("one/a/root-token"));
        assertEquals("", parsed(node).token());
        assertEquals("", err.toString());
    }

    @Test
    void when_itHasTls_then_theCaThatIssuedItsCertificateIsTrusted() throws Exception {
        Path config = write(MEMBERS + "cluster_id: one");
        trivet("certs", folder.resolve("own").toString(), "--config", config.toString())
                .succeeds();
        Path other = Files.createDirectory(folder.resolve("other"));
        trivet("certs", other.toString(), "--config", config.toString()).succeeds();
        String http = MEMBERS + "http: {tls: {certificate: '" + folder + "/own/a.crt'}}\n";

        write(http + "raft: {tls: {ca: '" + folder + "/own/ca.crt'}}");
        InstalledNode node = new InstalledNode(config, err::write);
        assertEquals(List.of("https://a:8001", "https://b:8001"), node.endpoints());
        assertEquals(folder.resolve("own/ca.crt"), node.authorities());

        write(http + "raft: {tls: {ca: '" + other + "/ca.crt'}}");
        assertNull(new InstalledNode(config, err::write).authorities());
    }
}
