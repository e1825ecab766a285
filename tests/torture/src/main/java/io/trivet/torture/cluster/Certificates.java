package io.trivet.torture.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The certificates and keys of a cluster's nodes, for TLS between them and with clients. */
record Certificates(Path directory) {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Creates them with {@code bin/trivet certs}, and makes every client in this JVM trust the nodes. */
    static Certificates make(Path directory, List<NodeAddress> members) throws IOException {
        Files.createDirectories(directory);
        Path list = Files.writeString(directory.resolve("members.yaml"), NodeConfigFile.members(members));
        Tool.project(LIMIT, "bin/trivet", "certs", directory.toString(), "--config", list.toString())
                .checked();
        Certificates made = new Certificates(directory);
        SSLContext.setDefault(made.trusted());
        return made;
    }

    private SSLContext trusted() throws IOException {
        try (InputStream in = Files.newInputStream(authority())) {
            KeyStore authorities = KeyStore.getInstance("PKCS12");
            authorities.load(null, null);
            authorities.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot use " + authority(), e);
        }
    }

    /** The certificate of the CA. */
    Path authority() {
        return directory.resolve("ca.crt");
    }

    /** A copy of the spec with this node's TLS settings. */
    ClusterSpec configure(ClusterSpec spec, NodeAddress node) {
        String own = "{certificate: \"" + directory.resolve(node.id() + ".crt") + "\", key: \""
                + directory.resolve(node.id() + ".key") + '"';
        return spec.with("http.tls", own + "}").with("raft.tls", own + ", ca: \"" + authority() + "\"}");
    }
}
