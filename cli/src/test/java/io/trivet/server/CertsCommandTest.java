package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.tls.CertificateAuthority;
import io.trivet.testing.Poll;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet certs}, and the tools with what it makes. */
class CertsCommandTest {
    @TempDir
    private Path folder;

    private String certs() {
        return folder.resolve("certs").toString();
    }

    private String cert(String name) {
        return folder.resolve("certs").resolve(name).toString();
    }

    @Test
    @Tag("gate")
    void when_certificatesAreMade_then_nodeAndToolsTalkWithThem() throws Exception {
        Path members = Files.writeString(
                folder.resolve("members.yaml"), "members: [{id: solo, raft: \"127.0.0.1:1\", http: \"127.0.0.1:2\"}]");
        trivet("certs", certs(), "--config", members.toString(), "--client", "me")
                .succeeds();
        try (TestNode node = new TestNode(
                folder,
                "http.tls.certificate=" + cert("solo.crt"),
                "http.tls.key=" + cert("solo.key"),
                "http.tls.client_ca=" + cert("ca.crt"),
                "http.tls.optional=false")) {
            String endpoint = "--endpoint=https://127.0.0.1:" + node.port();
            String ca = "--ca=" + cert("ca.crt");
            String[] known = {"leader", endpoint, ca, "--cert=" + cert("me.crt"), "--key=" + cert("me.key")};
            Poll.until(() -> trivet(known).code() == 0);
            trivet(known).succeeds("solo\n");
            trivet("leader", endpoint).fails(9, "is not known here; name that with --ca)\n");
            trivet("leader", endpoint, ca).fails(9, "it wants a certificate; name yours with --cert and --key)\n");
            trivet("leader", "--endpoint=http://127.0.0.1:" + node.port()).fails(9, "this port speaks TLS");
        }
    }

    @Test
    void when_rootMakesCertificates_then_theKeysOfMembersBelongToTheNodesUser() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give files away");
        Path data = Files.createDirectory(folder.resolve("data"));
        new NodeUser("nobody").own(data);
        Path config = Files.writeString(
                folder.resolve("node.yaml"),
                "node_id: solo\ndata_dir: %s\nmembers: [{id: solo, raft: \"127.0.0.1:1\", http: \"127.0.0.1:2\"}]\n"
                        .formatted(data));
        trivet("certs", certs(), "--config", config.toString(), "--client", "me")
                .succeeds();
        assertEquals("nobody", Files.getOwner(Path.of(cert("solo.key"))).getName());
        assertEquals("root", Files.getOwner(Path.of(cert("me.key"))).getName());
        assertEquals("root", Files.getOwner(Path.of(cert("ca.key"))).getName());
    }

    @Test
    void when_aCertificateIsForAClient_then_itIsNoMembers() throws Exception {
        trivet("certs", certs(), "--client", "me").succeeds();
        Run refused = trivet(
                "server",
                "--check",
                "--set=data_dir=" + folder.resolve("data"),
                "--set=raft.tls.certificate=" + cert("me.crt"),
                "--set=raft.tls.key=" + cert("me.key"),
                "--set=raft.tls.ca=" + cert("ca.crt"));
        refused.fails(2, "is not for servers");
    }

    /** Such as that of kubeadm. */
    @Test
    void when_theAuthorityHasAnRsaKey_then_itSignsWhatOpensslAccepts() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "skipped: there is no openssl");
        Files.createDirectory(Path.of(certs()));
        openssl(
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=etcd-ca",
                "-keyout",
                cert("ca.key"),
                "-out",
                cert("ca.crt"));
        trivet("certs", certs(), "--client", "me").succeeds();
        openssl("verify", "-CAfile", cert("ca.crt"), cert("me.crt"));

        Files.copy(Path.of(cert("me.key")), Path.of(cert("ca.key")), StandardCopyOption.REPLACE_EXISTING);
        trivet("certs", certs(), "--client", "me").fails(2, "ca.key is not the key of");
    }

    private static void openssl(String... arguments) throws Exception {
        Process process = new ProcessBuilder(Stream.concat(Stream.of("openssl"), Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
    }

    @Test
    void when_certificatesAreRenewed_then_theAuthorityStays() throws Exception {
        trivet("certs", certs(), "--client", "me").succeeds();
        byte[] authority = Files.readAllBytes(Path.of(cert("ca.crt")));
        String before = Files.readString(Path.of(cert("me.crt")));
        trivet("certs", certs(), "--client", "me").succeeds();
        assertArrayEquals(authority, Files.readAllBytes(Path.of(cert("ca.crt"))));
        assertTrue(!before.equals(Files.readString(Path.of(cert("me.crt")))));
        trivet("certs", certs(), "--client", "ca").fails(2);
        trivet("certs", certs(), "--client", "../me").fails(2);
        trivet("certs", certs()).fails(2);
        assertArrayEquals(authority, Files.readAllBytes(Path.of(cert("ca.crt"))));
    }

    private Instant writeAuthority(Duration valid) throws Exception {
        Files.createDirectories(Path.of(certs()));
        CertificateAuthority.Credential own =
                CertificateAuthority.create("Old CA", valid).own();
        own.write(Path.of(cert("ca.crt")), Path.of(cert("ca.key")));
        return own.certificate().getNotAfter().toInstant();
    }

    @Test
    void when_theAuthorityExpiresFirst_then_certificatesExpireWithIt_andTheCommandSaysSo() throws Exception {
        assertEquals(
                "",
                trivet("certs", certs(), "--client=me", "--days=3650")
                        .succeeds()
                        .err());
        Instant end = writeAuthority(Duration.ofDays(30));
        assertEquals(
                "",
                trivet("certs", certs(), "--client=me", "--days=29").succeeds().err());
        trivet("certs", certs(), "--client=me")
                .succeeds("valid until " + end)
                .expect(0, "less than 825 days", "tls.md#replace-a-ca");
    }

    @Test
    void when_theAuthorityHasExpired_then_nothingIsIssued() throws Exception {
        Instant end = writeAuthority(Duration.ofMinutes(-5));
        trivet("certs", certs(), "--client=me").fails(2, "expired at " + end, "new directory", "tls.md#replace-a-ca");
        assertTrue(Files.notExists(Path.of(cert("me.crt"))));
    }

    @Test
    void when_anExpiredAuthorityIsFirstInTheFile_then_theKeysAuthorityIssues() throws Exception {
        Path file = Path.of(cert("ca.crt"));
        writeAuthority(Duration.ofMinutes(-5));
        String expired = Files.readString(file);
        writeAuthority(Duration.ofDays(900));
        Files.writeString(file, expired + Files.readString(file));
        assertEquals("", trivet("certs", certs(), "--client=me").succeeds().err());
    }

    @Test
    void when_theClientsAuthorityHasExpired_then_theCheckNamesIt() throws Exception {
        Instant end = writeAuthority(Duration.ofMinutes(-5));
        Duration day = Duration.ofDays(1);
        CertificateAuthority.create("CA", day)
                .issue("node", List.of(), day)
                .write(Path.of(cert("node.crt")), Path.of(cert("node.key")));
        trivet(
                        "server",
                        "--check",
                        "--set=data_dir=" + folder.resolve("data"),
                        "--set=http.tls.certificate=" + cert("node.crt"),
                        "--set=http.tls.key=" + cert("node.key"),
                        "--set=http.tls.client_ca=" + cert("ca.crt"))
                .succeeds("the trusted CA CN=Old CA in " + cert("ca.crt") + ", valid until " + end)
                .expect(0, "trivet: http.tls needs a new certificate", "(expired)", "#replace-a-ca");
    }

    @Test
    void when_twoAuthoritiesAreCreated_then_theirNamesDiffer() throws Exception {
        assertNotEquals(newAuthority(folder.resolve("old")), newAuthority(folder.resolve("new")));
    }

    private static X500Principal newAuthority(Path directory) throws Exception {
        trivet("certs", directory.toString(), "--client=me").succeeds();
        return CertificateAuthority.read(directory.resolve("ca.crt"), directory.resolve("ca.key"))
                .own()
                .certificate()
                .getSubjectX500Principal();
    }
}
