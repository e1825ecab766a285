package io.trivet.server.transport;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.CertificateAuthority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All that holds without TLS holds with it, and strangers get nothing. */
@Tag("gate")
class TlsPeerConnectionTest extends PeerConnectionTest {
    private static final Duration VALID = Duration.ofDays(1);
    private static final CertificateAuthority CLUSTER = CertificateAuthority.create("cluster", VALID);
    private static final CertificateAuthority STRANGER = CertificateAuthority.create("cluster", VALID);

    @TempDir
    static Path files;

    @Override
    TlsConnections tls() {
        return open(CLUSTER, false);
    }

    /** The JVM of the tests encrypts slowly. */
    @Override
    int longest() {
        return 8 << 20;
    }

    /** Has a certificate of this authority, and accepts those of the cluster. */
    private static TlsConnections open(CertificateAuthority authority, boolean isOptional) {
        try {
            Path folder = Files.createTempDirectory(files, "node");
            Path certificate = folder.resolve("node.crt");
            Path key = folder.resolve("node.key");
            Path authorities = folder.resolve("ca.crt");
            CLUSTER.own().write(authorities, folder.resolve("ca.key"));
            authority.issue("node", List.of(), VALID).write(certificate, key);
            return TlsConnections.open(
                    SystemScheduler.INSTANCE,
                    "raft.tls",
                    new NodeConfig.Tls(certificate, key, authorities, isOptional, List.of(), List.of()),
                    1);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void assertConnects(TlsConnections client, boolean expected) throws Exception {
        try (client;
                PeerConnections others = new PeerConnections(SystemScheduler.INSTANCE, threads, client, null)) {
            connection = others.to("127.0.0.1", port, () -> {}, () -> {});
            if (expected) {
                connect();
            } else {
                assertInstanceOf(UnsentException.class, failure(ask(new Message(1, new byte[1]), LONG)));
            }
        }
    }

    private void listenOptionally() throws Exception {
        listener.close();
        optional = open(CLUSTER, true);
        listener = Listener.start(
                SystemScheduler.INSTANCE,
                threads,
                "127.0.0.1",
                port,
                optional,
                () -> (message, answer) -> answer.accept(message));
    }

    private TlsConnections optional;

    @AfterEach
    void closeOptional() {
        if (optional != null) {
            optional.close();
        }
    }

    @Test
    void when_certificateIsOfAnotherAuthority_then_nothingIsSent() throws Exception {
        assertConnects(open(STRANGER, false), false);
        assertConnects(open(STRANGER, true), false);
    }

    @Test
    void when_tlsIsOptional_then_membersTalkWithAndWithout() throws Exception {
        assertConnects(open(CLUSTER, true), true);
        listenOptionally();
        assertConnects(open(CLUSTER, false), true);
        assertConnects(open(STRANGER, true), true);
        listener.close();
        listener = Listener.start(
                SystemScheduler.INSTANCE,
                threads,
                "127.0.0.1",
                port,
                null,
                () -> (message, answer) -> answer.accept(message));
        assertConnects(open(CLUSTER, true), true);
        assertConnects(open(CLUSTER, false), false);
    }

    /** Nothing can be agreed on, so nothing is sent. */
    @Override
    @Test
    void when_nothingIsHeardForSeconds_then_theConnectionIsGivenUp() throws Exception {
        listener.close();
        try (ServerSocket silent = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertTrue(silent.isBound());
            assertInstanceOf(UnsentException.class, failure(ask(new Message(1, new byte[1]), LONG)));
        }
    }
}
