package io.trivet.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.CertificateAuthority.Credential;
import io.trivet.server.tls.TestCertificates;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.testing.RecordedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which certificates of the members' CA are a member's. */
class MemberCertificateTest {
    private static final String ANSWERED = "answered";
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create("CA", Duration.ofDays(1));
    private static final Credential MEMBER = TestCertificates.issue(AUTHORITY, "node1", "localhost", "both");

    @TempDir
    private Path folder;

    private final AtomicInteger requests = new AtomicInteger();

    private TlsConnections open(Credential credential, String allowed) throws Exception {
        Path files = Files.createTempDirectory(folder, "node");
        AUTHORITY.own().write(files.resolve("ca.crt"), files.resolve("ca.key"));
        credential.write(files.resolve("crt"), files.resolve("key"));
        List<String> names = allowed.isEmpty() ? List.of() : List.of("node1", allowed);
        NodeConfig.Tls config = new NodeConfig.Tls(
                files.resolve("crt"), files.resolve("key"), files.resolve("ca.crt"), false, names, List.of());
        return TlsConnections.open(SystemScheduler.INSTANCE, "raft.tls", config, 1);
    }

    /** Sends requests until one is answered or refused for a certificate: a busy machine may not connect in time. */
    private String ask(TlsConnections client, TlsConnections server) throws Exception {
        int port = FreePorts.one();
        try (client;
                server;
                IoThreads threads = IoThreads.start("test-io", 1, () -> false);
                PeerConnections connections = new PeerConnections(SystemScheduler.INSTANCE, threads, client, null)) {
            Listener listener = Listener.start(
                    SystemScheduler.INSTANCE, threads, "127.0.0.1", port, server, () -> (message, to) -> {
                        requests.incrementAndGet();
                        to.accept(message);
                    });
            try (listener) {
                PeerConnection connection = connections.to("127.0.0.1", port, () -> {}, () -> {});
                String[] result = {""};
                Poll.until(() -> {
                    result[0] = ask(connection);
                    return result[0].equals(ANSWERED) || result[0].contains("certificate");
                });
                return result[0];
            }
        }
    }

    private static String ask(PeerConnection connection) throws Exception {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        connection.ask(
                new Message(1, new byte[1]),
                PeerConnectionTest.LONG,
                (response, failure) -> outcome.complete(failure == null ? response : failure));
        return outcome.get() instanceof Message
                ? ANSWERED
                : String.valueOf(
                        assertInstanceOf(UnsentException.class, outcome.get()).getMessage());
    }

    @ParameterizedTest
    @Tag("gate")
    @CsvSource({"both, ''", "absent, ''", "any, ''", "both, NODE2", "both, two.example.org"})
    void when_aCertificateIsForServersAndHasAnAllowedName_then_itIsAMembers(String uses, String allowed)
            throws Exception {
        Credential other = TestCertificates.issue(AUTHORITY, "node2", "two.example.org", uses);
        assertEquals(ANSWERED, ask(open(other, allowed), open(MEMBER, allowed)));
        assertEquals(ANSWERED, ask(open(MEMBER, allowed), open(other, allowed)));
    }

    @ParameterizedTest
    @Tag("gate")
    @CsvSource({
        "a, client, '',    lacks serverAuth",
        "b, client, b,     lacks serverAuth",
        "c, both,   node2, has none of the names in raft.tls.allowed_names",
        "d, absent, node2, has none of the names in raft.tls.allowed_names"
    })
    void when_anotherCertificateConnects_then_itIsRefusedAndTheLogSaysWhy(
            String name, String uses, String allowed, String reason) throws Exception {
        Credential other = TestCertificates.issue(AUTHORITY, name, "node2.example.org", uses);
        try (RecordedLog log = new RecordedLog(Listener.class)) {
            String result = ask(open(other, ""), open(MEMBER, allowed));
            assertTrue(result.contains("it does not accept the certificate of this node"), result);
            assertEquals(0, requests.get());
            String line = "refused a connection of 127.0.0.1: its certificate for 'CN=" + name + "' " + reason;
            Poll.until(() -> log.events().stream()
                    .anyMatch(event -> event.getFormattedMessage().startsWith(line)));
        }
    }

    @Test
    @Tag("gate")
    void when_aListenerHasAnotherName_then_nothingIsSentToIt() throws Exception {
        Credential other = TestCertificates.issue(AUTHORITY, "web", "localhost", "both");
        String result = ask(open(MEMBER, "node2"), open(other, ""));
        assertTrue(result.contains("'CN=web' has none of the names in raft.tls.allowed_names"), result);
        assertEquals(0, requests.get());
    }
}
