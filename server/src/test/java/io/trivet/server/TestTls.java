package io.trivet.server;

import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** With {@code -Dtrivet.tls=true} nodes speak TLS with clients, which trust them. */
public final class TestTls {
    private static final boolean IS_ON = Boolean.getBoolean("trivet.tls");
    private static final Duration VALID = Duration.ofDays(1);
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.create("tests", VALID);

    static final String SCHEME = IS_ON ? "https" : "http";

    static {
        if (IS_ON) {
            SSLContext.setDefault(trusting(AUTHORITY));
        }
    }

    private TestTls() {}

    /** What a client has that accepts the certificates of an authority. */
    public static SSLContext trusting(CertificateAuthority authority) {
        try {
            Path certificate = Files.createTempFile("trivet", ".crt");
            Path key = Files.createTempFile("trivet", ".key");
            authority.own().write(certificate, key);
            SSLContext context = KeyMaterial.read(null, null, certificate).context();
            Files.delete(certificate);
            Files.delete(key);
            return context;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** The settings that a node needs for this; the few clients that have their own way to connect do without. */
    static List<String> overrides(Path folder) throws Exception {
        if (!IS_ON) {
            return List.of();
        }
        List<String> all = new ArrayList<>(write(AUTHORITY, folder, "http"));
        all.add("http.tls.optional=true");
        return all;
    }

    /** The same, followed by a fixture's settings and a test's. */
    static List<String> overrides(Path folder, List<String> usual, List<String> more) throws Exception {
        return Stream.of(overrides(Files.createDirectories(folder)), usual, more)
                .flatMap(List::stream)
                .toList();
    }

    /** Writes a certificate for this machine; returns the settings for a listener with it. */
    public static List<String> write(CertificateAuthority authority, Path folder, String listener) throws Exception {
        Path certificate = folder.resolve(listener + ".crt");
        Path key = folder.resolve(listener + ".key");
        authority.issue("node", List.of("localhost", "127.0.0.1"), VALID).write(certificate, key);
        return List.of(listener + ".tls.certificate=" + certificate, listener + ".tls.key=" + key);
    }

    static HttpClient client() {
        return HttpClient.newHttpClient();
    }

    static Socket connect(int port) throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        return IS_ON ? SSLSocketFactory.getDefault().createSocket(here, port) : new Socket(here, port);
    }
}
