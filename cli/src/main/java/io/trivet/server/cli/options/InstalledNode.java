package io.trivet.server.cli.options;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.Installation;
import io.trivet.server.config.LocalEndpoints;
import io.trivet.server.text.NodeUrl;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node as its configuration describes it, such as the one that was installed with this program. */
record InstalledNode(Path file, LocalEndpoints local) {
    private static final List<String> OF_CHECKOUT = List.of("node1", "node2", "node3");

    /** Returns null if the configuration names no address for clients. */
    static @Nullable InstalledNode read(Path file) throws ConfigException {
        LocalEndpoints local = LocalEndpoints.read(file);
        return local == null ? null : new InstalledNode(file, local);
    }

    /** The configuration that goes with this program: the package's, or that of a node which {@code bin/cluster} runs. Null if there is none. */
    static @Nullable Path configuration() {
        String ofPackage = System.getProperty("trivet.config");
        return ofPackage != null ? Path.of(ofPackage) : runningIn(Path.of(Installation.file("")));
    }

    static @Nullable Path runningIn(Path checkout) {
        return OF_CHECKOUT.stream()
                .filter(node -> runs(checkout.resolve("data/run/" + node + ".pid")))
                .map(node -> checkout.resolve("conf/" + node + ".yaml"))
                .findFirst()
                .orElse(null);
    }

    private static boolean runs(Path pidFile) {
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                    .isPresent();
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    /** The URLs of the members, this node's first. */
    List<URI> endpoints() {
        return local.urls().stream().map(NodeUrl::parse).toList();
    }

    /**
     * The CA file in the node's configuration that issued its certificate. Null if there is none: the JVM's trust store
     * may have the issuer.
     */
    @Nullable Path authorities(Consumer<String> warnings) {
        for (Path ca : local.authorities()) {
            try {
                if (local.certificate() != null
                        && KeyMaterial.read(local.certificate(), null, ca).hasIssuer()) {
                    return ca;
                }
            } catch (TlsException e) {
                warnings.accept(e.getMessage() + "; name the CA with --ca or TRIVET_CA");
            }
        }
        return null;
    }

    /** The file with the node's root token. Null if there is none, or this user may not read it. */
    @Nullable Path rootTokenFile() {
        Path token = local.rootTokenFile();
        return token != null && Files.isReadable(token) ? token : null;
    }
}
