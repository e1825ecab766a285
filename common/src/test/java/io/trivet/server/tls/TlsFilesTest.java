package io.trivet.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig;
import io.trivet.testing.RecordedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsFilesTest {
    @TempDir
    Path folder;

    private final CertificateAuthority authority = CertificateAuthority.create("CA", Duration.ofDays(1));
    private Instant now = Instant.now();

    @AutoClose
    private final RecordedLog log = new RecordedLog(TlsFiles.class);

    private Path certificate;
    private Path key;
    private TlsFiles files;

    @BeforeEach
    void open() throws Exception {
        certificate = folder.resolve("tls.crt");
        key = folder.resolve("tls.key");
        issue("old").write(certificate, key);
        files = TlsFiles.open(
                "http.tls", new NodeConfig.Tls(certificate, key, null, false, List.of(), List.of()), () -> now);
    }

    private CertificateAuthority.Credential issue(String name) {
        return authority.issue(name, List.of("localhost"), Duration.ofDays(1));
    }

    private void pass(Duration time) {
        for (int second = 0; second < time.toSeconds(); second++) {
            now = now.plusSeconds(1);
            files.refresh();
        }
    }

    /** Without what other tests cause at the same time. */
    private List<String> logged() {
        String own = Thread.currentThread().getName();
        return log.events().stream()
                .filter(event -> event.getThreadName().equals(own))
                .map(event -> event.getLevel() + " "
                        + event.getFormattedMessage().replace(folder + "/", "").replaceAll("until .*", "until"))
                .toList();
    }

    @Test
    @Tag("gate")
    void when_keyComesSecondsAfterItsCertificate_then_bothAreUsedOnceTheyFit() throws Exception {
        SSLContext old = files.context();
        CertificateAuthority.Credential renewed = issue("new");
        renewed.write(certificate, folder.resolve("later"));
        pass(Duration.ofSeconds(5));
        assertSame(old, files.context());
        Files.move(folder.resolve("later"), key, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        pass(Duration.ofSeconds(60));
        assertNotSame(old, files.context());
        assertEquals(
                List.of(
                        "INFO http.tls has new files: CN=new; first to expire is the certificate CN=new in tls.crt, valid until"),
                logged());
    }

    @Test
    void when_newFilesStayUnusable_then_oldOnesAreKeptAndItIsSaidOnce() throws Exception {
        SSLContext old = files.context();
        byte[] whole = Files.readAllBytes(key);
        Files.write(key, java.util.Arrays.copyOf(whole, 100));
        pass(Duration.ofMinutes(5));
        assertSame(old, files.context());
        assertEquals(
                List.of("WARN http.tls keeps the certificate that it has: tls.key is truncated or corrupt"), logged());
        Files.write(key, whole);
        pass(Duration.ofSeconds(1));
        assertSame(old, files.context());
        Files.delete(certificate);
        pass(Duration.ofMinutes(5));
        assertEquals("WARN http.tls keeps the certificate that it has: there is no file tls.crt", logged().get(1));
        assertEquals(2, logged().size());
    }

    @Test
    @Tag("gate")
    void when_certificateIsNotRenewed_then_itIsSaidOnceADayBeforeItEnds() throws Exception {
        now = now.plus(Duration.ofHours(20));
        pass(Duration.ofSeconds(60));
        assertEquals(List.of(), logged());
        now = now.plus(Duration.ofHours(3));
        pass(Duration.ofSeconds(60));
        String warning =
                "WARN http.tls needs a new certificate, or connections will fail: the certificate CN=old in tls.crt, valid until";
        assertEquals(List.of(warning), logged());
        now = now.plus(Duration.ofHours(24));
        pass(Duration.ofSeconds(60));
        assertEquals(List.of(warning, warning), logged());
    }

    /** Members need certificates of the authority that both have; what clients accept is not known here. */
    private void openForMembers(CertificateAuthority known) throws Exception {
        Path authorities = folder.resolve("ca.crt");
        known.own().write(authorities, folder.resolve("ca.key"));
        files = TlsFiles.open(
                "raft.tls", new NodeConfig.Tls(certificate, key, authorities, false, List.of(), List.of()), () -> now);
    }

    private void assertKept(CertificateAuthority.Credential renewed, String reason) throws Exception {
        log.clear();
        SSLContext old = files.context();
        renewed.write(certificate, key);
        pass(Duration.ofSeconds(20));
        assertSame(old, files.context());
        String refusal = " keeps the certificate that it has: others would refuse tls.crt: its certificate ";
        assertEquals(1, logged().size(), () -> reason + ": " + logged());
        assertTrue(logged().get(0).endsWith(refusal + reason), logged()::toString);
        issue("good").write(certificate, key);
        pass(Duration.ofSeconds(1));
        assertNotSame(old, files.context());
    }

    @Test
    @Tag("release:api")
    void when_othersCannotAcceptTheNewCertificate_then_theOldOneIsKept() throws Exception {
        List<String> hosts = List.of("localhost");
        Duration day = Duration.ofDays(1);
        CertificateAuthority.Credential ended = authority.issue("ended", hosts, Duration.ofMinutes(-5));
        List<String> forServers = List.of(CertificateAuthority.FOR_SERVERS);
        List<String> forClients = List.of(CertificateAuthority.FOR_CLIENTS);
        assertKept(ended, "has expired");
        assertKept(authority.issue("client", hosts, day, forClients), "is not for servers (extendedKeyUsage)");

        openForMembers(authority);
        assertKept(ended, "has expired");
        assertKept(authority.issue("client", hosts, day, forClients), "is not for servers (extendedKeyUsage)");
        assertKept(authority.issue("server", hosts, day, forServers), "is not for clients (extendedKeyUsage)");
        CertificateAuthority stranger = CertificateAuthority.create("stranger", day);
        assertKept(stranger.issue("x", hosts, day), "is of a CA that is not known here");
    }

    /** Two authorities, of which each node has the other's; or certificates that have signed themselves. */
    @Test
    @Tag("gate")
    void when_membersGetAlongInAnotherWay_then_theirCertificatesAreRenewed() throws Exception {
        openForMembers(CertificateAuthority.create("the others'", Duration.ofDays(1)));
        SSLContext old = files.context();
        issue("new").write(certificate, key);
        pass(Duration.ofSeconds(1));
        assertNotSame(old, files.context());
    }

    /** Also if the node does not know its own CA, so that the current certificate fails another check. */
    @ParameterizedTest
    @Tag("release:api")
    @ValueSource(booleans = {true, false})
    void when_theNewCertificateHasNoAllowedName_then_theOldOneIsKept(boolean knowsOwnAuthority) throws Exception {
        CertificateAuthority known =
                knowsOwnAuthority ? authority : CertificateAuthority.create("the others'", Duration.ofDays(1));
        files = TlsFiles.open("raft.tls", allowing(known, "old", "good"), () -> now);
        assertKept(issue("web"), "for 'CN=web' has none of the names in raft.tls.allowed_names");
    }

    @Test
    @Tag("gate")
    void when_theOwnNameIsNotAllowed_then_theCheckFailsAndTheStartWarns() throws Exception {
        NodeConfig.Tls config = allowing(authority, "other");
        String reason = "its certificate for 'CN=old' has none of the names in raft.tls.allowed_names";
        TlsException refused = assertThrows(TlsException.class, () -> TlsFiles.check("raft.tls", config));
        assertEquals("raft.tls: others would refuse " + certificate + ": " + reason, refused.getMessage());
        TlsFiles.open("raft.tls", config);
        assertEquals(
                List.of("WARN raft.tls needs another certificate: others would refuse tls.crt: " + reason), logged());
    }

    private NodeConfig.Tls allowing(CertificateAuthority known, String... names) throws Exception {
        Path authorities = folder.resolve("ca.crt");
        known.own().write(authorities, folder.resolve("ca.key"));
        return new NodeConfig.Tls(certificate, key, authorities, false, List.of(names), List.of());
    }
}
