package io.trivet.server.cli.training;

import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.SocketFactory;

/** TLS for the training run, with client certificates as kubeadm sets it up. All nodes and clients share one certificate. */
public final class Certificates {
    private static final Duration VALID = Duration.ofDays(2);

    private final Path authority;
    private final Path certificate;
    private final Path key;

    /** Creates the files in a directory. */
    public Certificates(Path directory) throws TlsException {
        authority = directory.resolve("ca.crt");
        certificate = directory.resolve("training.crt");
        key = directory.resolve("training.key");
        CertificateAuthority issuer = CertificateAuthority.create("Training CA", VALID);
        issuer.own().write(authority, directory.resolve("ca.key"));
        issuer.issue("training", List.of("127.0.0.1"), VALID).write(certificate, key);
    }

    /** A node's TLS settings. TLS is optional for clients, so that the JVM profiles both paths. */
    public List<String> settings() {
        return List.of(
                "http.tls.certificate=" + certificate,
                "http.tls.key=" + key,
                "http.tls.client_ca=" + authority,
                "http.tls.optional=true",
                "raft.tls.certificate=" + certificate,
                "raft.tls.key=" + key,
                "raft.tls.ca=" + authority);
    }

    /** A command's TLS options. */
    public List<String> options() {
        return List.of("--ca=" + authority, "--cert=" + certificate, "--key=" + key);
    }

    /** The factory for a client's TLS connections. */
    public SocketFactory sockets() throws TlsException {
        return KeyMaterial.read(certificate, key, authority).context().getSocketFactory();
    }
}
