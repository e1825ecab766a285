package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet certs}, and the tools with what it makes. */
class CertsCommandTest {
    @TempDir
    private Path folder;

    private final StringWriter output = new StringWriter();

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(output, true);
        return Main.run(writer, writer, arguments);
    }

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
        assertEquals(0, run("certs", certs(), "--config", members.toString(), "--client", "me"), output::toString);
        try (TestNode node = new TestNode(
                folder,
                "http.tls.certificate=" + cert("solo.crt"),
                "http.tls.key=" + cert("solo.key"),
                "http.tls.client_ca=" + cert("ca.crt"),
                "http.tls.optional=false")) {
            String endpoint = "--endpoint=https://127.0.0.1:" + node.port();
            String ca = "--ca=" + cert("ca.crt");
            String[] known = {"leader", endpoint, ca, "--cert=" + cert("me.crt"), "--key=" + cert("me.key")};
            long end = System.nanoTime() + 30_000_000_000L;
            while (run(known) != 0) {
                assertTrue(System.nanoTime() < end, output::toString);
            }
            assertTrue(output.toString().endsWith("solo\n"), output::toString);
            assertEquals(9, run("leader", endpoint));
            assertTrue(output.toString().endsWith("is not known here; name that with --ca)\n"), output::toString);
            assertEquals(9, run("leader", endpoint, ca));
            assertTrue(output.toString().endsWith("it wants a certificate; name yours with --cert and --key)\n"));
            assertEquals(9, run("leader", "--endpoint=http://127.0.0.1:" + node.port()));
            assertTrue(output.toString().contains("this port speaks TLS"), output::toString);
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
        assertEquals(0, run("certs", certs(), "--config", config.toString(), "--client", "me"), output::toString);
        assertEquals("nobody", Files.getOwner(Path.of(cert("solo.key"))).getName());
        assertEquals("root", Files.getOwner(Path.of(cert("me.key"))).getName());
        assertEquals("root", Files.getOwner(Path.of(cert("ca.key"))).getName());
    }

    @Test
    void when_aCertificateIsForAClient_then_itIsNoMembers() throws Exception {
        assertEquals(0, run("certs", certs(), "--client", "me"), output::toString);
        int code = run(
                "server",
                "--check",
                "--set=data_dir=" + folder.resolve("data"),
                "--set=raft.tls.certificate=" + cert("me.crt"),
                "--set=raft.tls.key=" + cert("me.key"),
                "--set=raft.tls.ca=" + cert("ca.crt"));
        assertEquals(2, code, output::toString);
        assertTrue(output.toString().contains("is not for servers"), output::toString);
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
        assertEquals(0, run("certs", certs(), "--client", "me"), output::toString);
        openssl("verify", "-CAfile", cert("ca.crt"), cert("me.crt"));

        Files.copy(Path.of(cert("me.key")), Path.of(cert("ca.key")), StandardCopyOption.REPLACE_EXISTING);
        assertEquals(2, run("certs", certs(), "--client", "me"), output::toString);
        assertTrue(output.toString().contains("ca.key is not the key of"), output::toString);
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
        assertEquals(0, run("certs", certs(), "--client", "me"), output::toString);
        byte[] authority = Files.readAllBytes(Path.of(cert("ca.crt")));
        String before = Files.readString(Path.of(cert("me.crt")));
        assertEquals(0, run("certs", certs(), "--client", "me"), output::toString);
        assertArrayEquals(authority, Files.readAllBytes(Path.of(cert("ca.crt"))));
        assertTrue(!before.equals(Files.readString(Path.of(cert("me.crt")))));
        assertEquals(2, run("certs", certs(), "--client", "ca"));
        assertEquals(2, run("certs", certs(), "--client", "../me"));
        assertEquals(2, run("certs", certs()));
        assertArrayEquals(authority, Files.readAllBytes(Path.of(cert("ca.crt"))));
    }
}
