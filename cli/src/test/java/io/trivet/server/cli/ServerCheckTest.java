package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.NodeUser;
import io.trivet.server.Run;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.tls.CertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet server --check}. */
class ServerCheckTest {
    @TempDir
    private Path folder;

    private static Run check(Path file, String override) {
        return trivet("server", "--check", "--config", file.toString(), "--set", override);
    }

    private Path file() throws Exception {
        return Files.writeString(folder.resolve("node.yaml"), """
                node_id: node2
                cluster_id: orders
                trust_network: true
                data_dir: %s
                members:
                  - {id: node1, raft: "10.0.0.1:7001", http: "10.0.0.1:8001"}
                  - {id: node2, raft: "10.0.0.2:7001", http: "10.0.0.2:8001"}
                http: {listen: "0.0.0.0:8001", idle_timeout: 75s}
                """.formatted(folder.resolve("x/../data")));
    }

    @Test
    void when_theConfigurationIsRight_then_itsMeaningIsSaid() throws Exception {
        Path file = file();
        Run run = check(file, "raft.election_timeout=2s").succeeds();
        assertEquals("", run.err());
        assertEquals("""
                configuration   %s
                node            node2
                cluster         orders
                data directory  %s
                HTTP            0.0.0.0:8001 (for others 10.0.0.2:8001)
                Raft            10.0.0.2:7001
                members         node1, HTTP 10.0.0.1:8001, Raft 10.0.0.1:7001
                                node2, HTTP 10.0.0.2:8001, Raft 10.0.0.2:7001
                not as default  trust_network: true (default false)
                                raft.election_timeout: 2s (default 1s)
                """.formatted(file, folder.resolve("data")), run.out());
        assertEquals(1, folder.toFile().list().length, "no folder is made");
    }

    @Test
    void when_theConfigurationIsWrong_then_allProblemsAreSaid() throws Exception {
        Path file = Files.writeString(file(), "colour: red\nraft: {election_timeout: soon}\n");
        Run run = check(file, "limits.max_key=0").fails(2);
        assertEquals("", run.out());
        assertTrue(run.err().startsWith("trivet: " + file + ": 3 problems"), run.err());
    }

    @Test
    void when_aListenerIsUnprotected_then_theCheckAndTheStartRefuseAlike() throws Exception {
        Run run = check(file(), "trust_network=false").fails(2, "trivet setup", "trust_network: true");
        NodeConfig config = ConfigLoader.load(file(), List.of("trust_network=false"));
        try (Node node = Node.start(config, Host.DEFAULT)) {
            Refusal refusal = assertThrows(Refusal.class, node::awaitStart);
            assertEquals(2, refusal.exitCode().code());
            assertEquals(run.err(), "trivet: " + refusal.getMessage() + "\n");
        }
        assertEquals(1, folder.toFile().list().length, "no directory is made");
    }

    @Test
    void when_theRootTokenOfANetworkIsShort_then_itIsRefused_withoutBeingShown() throws Exception {
        String fifteen = "0123456789abcde";
        Path token = Files.writeString(folder.resolve("root-token"), fifteen + "\r\n");
        for (String setting : List.of("auth.root_token=" + fifteen, "auth.root_token_file=" + token)) {
            assertFalse(check(file(), setting).fails(2, "fewer than 16").all().contains(fifteen));
            trivet("server", "--check", "--set", setting).succeeds();
        }
        check(file(), "auth.root_token=" + fifteen + "f").succeeds();
    }

    @Test
    void when_theRaftCertificateOfANetworkNamesNoMember_then_allowedNamesIsTheWayOn() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("CA", Duration.ofDays(1));
        authority.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        authority
                .issue("shared", List.of("localhost", "127.0.0.1"), Duration.ofDays(1))
                .write(folder.resolve("node.crt"), folder.resolve("node.key"));
        Path file = Files.writeString(
                file(),
                "raft: {tls: {certificate: $CONFIG_DIR/node.crt, key: $CONFIG_DIR/node.key, ca: $CONFIG_DIR/ca.crt}}",
                StandardOpenOption.APPEND);

        check(file, "trust_network=true").fails(2, "'CN=shared' names no member's ID or Raft host", "allowed_names");
        check(file, "members[0].raft=127.0.0.1:7001").fails(2, "allowed_names");
        check(file, "members[0].id=shared").succeeds();
        check(file, "raft.tls.allowed_names=[shared]").succeeds();
        check(file, "raft.listen=127.0.0.1:7001").succeeds();
    }

    @Test
    void when_theRootTokenIsMissing_then_thatIsSaid() throws Exception {
        Path token = folder.resolve("root-token");
        Run run = check(file(), "auth.root_token_file=" + token).fails(2);
        assertTrue(run.err()
                .endsWith(" cannot read the root token in " + token + ": there is no such file or directory\n"));
        Files.writeString(token, "a-long-root-token");
        check(file(), "auth.root_token_file=" + token).succeeds();
    }

    /** As the package of Debian does it: root makes the token, and the user trivet runs the node. */
    @Test
    void when_rootCanReadTheTokenButTheNodesUserCannot_then_thatIsSaid() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can ask for another user");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path data = Files.createDirectory(folder.resolve("data"));
        NodeUser nobody = new NodeUser("nobody");
        nobody.own(data);
        Path token = Files.writeString(folder.resolve("root-token"), "a-long-root-token");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        Run run = check(file(), "auth.root_token_file=" + token).fails(2);
        String remedy = " cannot read " + token + ": run chown nobody " + token + ", ";
        assertTrue(run.err().contains(remedy), run.err());
        nobody.own(token);
        check(file(), "auth.root_token_file=" + token).succeeds();
    }

    @Test
    void when_noMemberCanAcceptTheCertificate_then_thatIsSaid() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("CA", Duration.ofDays(1));
        authority.own().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
        Path certificate = folder.resolve("node.crt");
        Path file = Files.writeString(
                file(),
                """
                raft:
                  tls: {certificate: "%s", key: "%s", ca: "%s"}
                """.formatted(certificate, folder.resolve("node.key"), folder.resolve("ca.crt")),
                StandardOpenOption.APPEND);
        authority.issue("node2", List.of(), Duration.ofDays(1)).write(certificate, folder.resolve("node.key"));
        check(file, "raft.election_timeout=2s").succeeds();
        authority.issue("node2", List.of(), Duration.ofMinutes(-1)).write(certificate, folder.resolve("node.key"));
        Run run = check(file, "raft.election_timeout=2s").fails(2);
        assertEquals(
                "trivet: raft.tls: others would refuse " + certificate + ": its certificate has expired\n", run.err());
    }
}
