package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of "Replace a CA" in docs/tls.md. A client writes meanwhile, each time on a new connection and without retries. */
@Tag("gate:api")
class CaReplacementTest {
    private static final List<String> IDS = List.of("n0", "n1", "n2");
    private static final Pattern EXPIRY = Pattern.compile("expiry_timestamp_seconds\\{listener=\"\\w+\"} (.+)");

    @TempDir
    private Path folder;

    @AutoClose
    private final EmbeddedCluster cluster =
            new EmbeddedCluster("test", id -> file(id + "-data"), FreePorts::one, Host.DEFAULT);

    private final AtomicInteger writes = new AtomicInteger();
    private final FutureTask<Void> writer = new FutureTask<>(this::keepWriting);
    private volatile KeyMaterial client;
    private volatile boolean isDone;
    private String leader;

    @Test
    void when_theManualIsFollowed_then_noWriteFails_andOnlyTheNewAuthorityIsLeft() throws Exception {
        startWithExpiringAuthority();
        awaitExpiry(id -> "old/" + id); // issued for as long as the CA lasts

        new Thread(writer, "writer").start();
        try {
            issue("new");
            Files.writeString(
                    file("both.crt"), Files.readString(file("old/ca.crt")) + Files.readString(file("new/ca.crt")));
            assertFalse(accepts(cluster.member(leader).raft(), "new/n0"));

            trust("both.crt");
            client = files("old/me", "both.crt");
            awaitAcceptance("new/n0", true);
            reconnect();

            for (String id : IDS) {
                install("new", id);
            }
            client = files("new/me", "both.crt");
            for (String id : IDS) {
                Poll.until(() -> presentsNew(cluster.member(id).http())
                        && presentsNew(cluster.member(id).raft()));
            }
            assertTrue(expiresWith(leader, "old/me"), "peers have connected with the old CA, which is still trusted");
            reconnect();

            trust("new/ca.crt");
            client = files("new/me", "new/ca.crt");
            awaitAcceptance("old/n0", false);
            awaitExpiry(id -> "new/" + id);
            reconnect();
        } finally {
            isDone = true;
            writer.get();
        }
        for (String id : IDS) {
            ask(id, "GET /v1/kv/" + (writes.get() - 1));
        }
    }

    private void startWithExpiringAuthority() throws Exception {
        Files.createDirectory(file("old"));
        CertificateAuthority.create("Trivet CA", Duration.ofDays(5))
                .own()
                .write(file("old/ca.crt"), file("old/ca.key"));
        cluster.configure("n0", IDS, List.of());
        issue("old");
        trust("old/ca.crt");
        for (String id : IDS) {
            install("old", id);
            start(id);
        }
        cluster.awaitSettled();
        client = files("old/me", "old/ca.crt");
        leader = trivet(
                        "leader",
                        "--endpoint=https://" + cluster.member("n0").http(),
                        "--ca=" + file("old/ca.crt"),
                        "--cert=" + file("old/me.crt"),
                        "--key=" + file("old/me.key"))
                .succeeds()
                .out()
                .strip();
    }

    private void start(String id) {
        cluster.start(cluster.configure(
                id,
                IDS,
                List.of(
                        "storage.row_cache=1MiB",
                        "limits.default_timeout=30s",
                        "raft.election_timeout=10s",
                        "http.tls.certificate=" + file(id + ".crt"),
                        "http.tls.key=" + file(id + ".key"),
                        "http.tls.client_ca=" + file(id + "-ca.crt"),
                        "raft.tls.certificate=" + file(id + ".crt"),
                        "raft.tls.key=" + file(id + ".key"),
                        "raft.tls.ca=" + file(id + "-ca.crt"))));
    }

    private void issue(String directory) {
        trivet("certs", file(directory).toString(), "--config=" + cluster.configFile("n0"), "--client=me")
                .succeeds();
    }

    private void trust(String authorities) throws Exception {
        for (String id : IDS) {
            copy(authorities, id + "-ca.crt");
        }
    }

    private void install(String directory, String id) throws Exception {
        copy(directory + "/" + id + ".crt", id + ".crt");
        copy(directory + "/" + id + ".key", id + ".key");
    }

    private void copy(String from, String to) throws Exception {
        Files.write(file(to), Files.readAllBytes(file(from)));
    }

    /** Members keep their connections. A follower's restart makes the other two open and accept new ones, with their reloaded files. */
    private void reconnect() {
        start(IDS.get((IDS.indexOf(leader) + 1) % IDS.size()));
        cluster.awaitReady();
        int before = writes.get();
        Poll.until(() -> writes.get() > before + 1 || writer.isDone());
    }

    private Void keepWriting() throws Exception {
        while (!isDone) {
            ask(leader, "PUT /v1/kv/" + writes.get());
            writes.incrementAndGet();
        }
        return null;
    }

    private void awaitAcceptance(String owner, boolean expected) throws Exception {
        for (String id : IDS) {
            NodeConfig.Member member = cluster.member(id);
            Poll.until(() -> accepts(member.http(), owner) == expected && accepts(member.raft(), owner) == expected);
        }
    }

    private boolean accepts(NodeConfig.Address listener, String owner) throws Exception {
        try (SSLSocket socket = connect(files(owner, "both.crt"), listener)) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"}); // 1.3 refuses only after the handshake
            socket.startHandshake();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean presentsNew(NodeConfig.Address listener) throws Exception {
        try (SSLSocket socket = connect(files("new/n0", "new/ca.crt"), listener)) {
            socket.startHandshake();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void awaitExpiry(UnaryOperator<String> owner) throws Exception {
        for (String id : IDS) {
            Poll.until(() -> expiresWith(id, owner.apply(id)));
        }
    }

    /** Whether a node's metric has the expiry of a certificate, for both listeners. */
    private boolean expiresWith(String id, String owner) throws Exception {
        try (InputStream in = Files.newInputStream(file(owner + ".crt"))) {
            X509Certificate certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
            long end = certificate.getNotAfter().toInstant().getEpochSecond();
            return EXPIRY.matcher(ask(id, "GET /metrics"))
                    .results()
                    .map(found -> (long) Double.parseDouble(found.group(1)))
                    .toList()
                    .equals(List.of(end, end));
        }
    }

    /** Returns the response, which must be a success. */
    private String ask(String id, String request) throws Exception {
        try (SSLSocket socket = connect(client, cluster.member(id).http())) {
            socket.getOutputStream()
                    .write((request + " HTTP/1.0\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(response.startsWith(" 20", "HTTP/1.0".length()), response);
            return response;
        }
    }

    /** Each connection gets a new context, so that no session is resumed. */
    private static SSLSocket connect(KeyMaterial files, NodeConfig.Address listener) throws Exception {
        SSLSocket socket =
                (SSLSocket) files.context().getSocketFactory().createSocket(listener.host(), listener.port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private KeyMaterial files(String owner, String authorities) throws Exception {
        return KeyMaterial.read(file(owner + ".crt"), file(owner + ".key"), file(authorities));
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
