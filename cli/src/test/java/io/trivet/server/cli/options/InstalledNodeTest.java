package io.trivet.server.cli.options;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.config.ConfigException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

class InstalledNodeTest {
    private static final String MEMBERS = """
            members:
              - {id: a, raft: "a:7001", http: "a:8001"}
              - {id: b, raft: "b:7001", http: "b:8001"}
            """;

    private final StringWriter err = new StringWriter();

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

    private Path write(String configuration) throws Exception {
        return Files.writeString(folder.resolve("trivet.yaml"), configuration);
    }

    private List<String> endpoints(String configuration, String variable, String... arguments) throws Exception {
        Asking command = new Asking(
                new Endpoints(variable == null ? Map.of() : Map.of("TRIVET_ENDPOINT", variable), write(configuration)));
        new CommandLine(command).setErr(new PrintWriter(err)).parseArgs(arguments);
        return command.endpoints.all().stream().map(URI::getAuthority).toList();
    }

    @Test
    void when_noEndpointIsGiven_then_theInstalledNodeIsAskedFirst() throws Exception {
        assertEquals(List.of("b:8001", "a:8001"), endpoints(MEMBERS + "node_id: b", null));
        assertEquals(
                List.of("127.0.0.1:80", "a:8001", "b:8001"), endpoints(MEMBERS + "http: {listen: '0.0.0.0:80'}", null));
        assertEquals("", err.toString());
    }

    @Test
    void when_anEndpointIsGiven_then_theInstalledNodeIsIgnored() throws Exception {
        assertEquals(List.of("c:1"), endpoints("nonsense", "c:1"));
        assertEquals(List.of("d:1"), endpoints("nonsense", null, "--endpoint", "d:1"));
        assertEquals("", err.toString());
    }

    @Test
    void when_itNamesNoAddress_orHasAnError_then_noNodeIsTried() throws Exception {
        assertThrows(ParameterException.class, () -> endpoints("data_dir: /var/lib/trivet", null));
        assertThrows(ConfigException.class, () -> endpoints(MEMBERS + "nonsense: 1", null));
        assertEquals(List.of("127.0.0.1:80"), endpoints("http: {listen: '0.0.0.0:80'}", null));
    }

    @Test
    void when_aCheckoutHasConfigurations_then_onlyThatOfARunningNodeCounts() throws Exception {
        Path run = Files.createDirectories(folder.resolve("data/run"));
        Files.writeString(run.resolve("node1.pid"), Integer.MAX_VALUE + "\n");
        assertNull(InstalledNode.runningIn(folder));
        Files.writeString(run.resolve("node3.pid"), ProcessHandle.current().pid() + "\n");
        assertEquals(folder.resolve("conf/node3.yaml"), InstalledNode.runningIn(folder));
    }

    private Endpoints parsed(String installed, String... arguments) {
        Asking command = new Asking(new Endpoints(Map.of(), installed == null ? null : Path.of(installed)));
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
        InstalledNode node = InstalledNode.read(config);
        assertEquals(List.of("https://a:8001", "https://b:8001"), node.local().urls());
        assertEquals(folder.resolve("own/ca.crt"), node.authorities(err::write));

        write(http + "raft: {tls: {ca: '" + other + "/ca.crt'}}");
        assertNull(InstalledNode.read(config).authorities(err::write));
    }
}
