package io.trivet.aging;

import io.trivet.server.Node;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.testing.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;

/** One certificate for all nodes, which lasts for twelve days. The nodes must load each renewal, or handshakes fail. */
final class Certificates {
    private static final Duration VALID = Duration.ofDays(12);
    private static final Duration RENEWED_BEFORE = Duration.ofDays(3);

    private final CertificateAuthority authority = CertificateAuthority.create("aging", Duration.ofDays(3_650));
    private final Path directory;
    private Instant end = Instant.EPOCH;

    /** Makes every client in this JVM trust the CA. */
    Certificates(Path directory) throws Exception {
        this.directory = directory;
        authority.own().write(directory.resolve("ca.crt"), directory.resolve("ca.key"));
        SSLContext.setDefault(
                KeyMaterial.read(null, null, directory.resolve("ca.crt")).context());
        renewIfDue(List.of());
    }

    List<String> settings() {
        return List.of(
                "http.tls.optional=true",
                "http.tls.certificate=" + directory.resolve("node.crt"),
                "http.tls.key=" + directory.resolve("node.key"),
                "raft.tls.certificate=" + directory.resolve("node.crt"),
                "raft.tls.key=" + directory.resolve("node.key"),
                "raft.tls.ca=" + directory.resolve("ca.crt"));
    }

    void renewIfDue(List<Node> nodes) throws Exception {
        if (Instant.now().isBefore(end.minus(RENEWED_BEFORE))) {
            return;
        }
        CertificateAuthority.Credential renewed = authority.issue("node", List.of("127.0.0.1"), VALID);
        renewed.write(directory.resolve("new.crt"), directory.resolve("new.key"));
        for (String suffix : List.of(".key", ".crt")) {
            Files.move(
                    directory.resolve("new" + suffix),
                    directory.resolve("node" + suffix),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        end = renewed.certificate().getNotAfter().toInstant();
        nodes.forEach(node -> Poll.until("the node loads its new certificate", () -> hasLoaded(node)));
    }

    private boolean hasLoaded(Node node) {
        return Internals.find(node, Metrics.class)
                        .scrape()
                        .lines()
                        .filter(line -> line.startsWith("trivet_tls_certificate_expiry_timestamp_seconds"))
                        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .min()
                        .orElseThrow()
                == end.getEpochSecond();
    }
}
