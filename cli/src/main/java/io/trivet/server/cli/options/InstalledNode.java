package io.trivet.server.cli.options;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.LocalEndpoints;
import io.trivet.server.text.NodeUrl;
import io.trivet.server.tls.KeyMaterial;
import io.trivet.server.tls.TlsException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node as its configuration describes it, such as the one that a package has installed with this program. The file is read when it is
 * first needed. Thread-safe.
 */
final class InstalledNode {
    private final @Nullable Path file;
    private final Consumer<String> warnings;
    private boolean isRead;
    private @Nullable LocalEndpoints local;

    /** @param file its configuration; null without such a node */
    InstalledNode(@Nullable Path file, Consumer<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    @Nullable Path file() {
        return file;
    }

    /** Whether the configuration can be read, and lists members. */
    boolean isConfigured() {
        return !endpoints().isEmpty();
    }

    /** The URLs of the members, this node's first. */
    List<String> endpoints() {
        LocalEndpoints found = local();
        return found == null ? List.of() : found.urls();
    }

    /**
     * The CA file in the node's configuration that issued its certificate. Null if there is none: the JVM's trust store
     * may have the issuer.
     */
    @Nullable Path authorities() {
        LocalEndpoints found = local();
        return found == null
                ? null
                : found.authorities().stream()
                        .filter(ca -> hasIssued(ca, found.certificate()))
                        .findFirst()
                        .orElse(null);
    }

    /** The file with the node's root token. Null if there is none, or this user may not read it. */
    @Nullable Path rootTokenFile() {
        LocalEndpoints found = local();
        Path token = found == null ? null : found.rootTokenFile();
        return token != null && Files.isReadable(token) ? token : null;
    }

    /** Whether each of these URLs is a member's. */
    boolean lists(List<URI> nodes) {
        return endpoints().stream().map(NodeUrl::parse).toList().containsAll(nodes);
    }

    private boolean hasIssued(Path ca, @Nullable Path certificate) {
        try {
            return certificate != null
                    && KeyMaterial.read(certificate, null, ca).hasIssuer();
        } catch (TlsException e) {
            warnings.accept(e.getMessage() + "; name the CA with --ca or TRIVET_CA");
            return false;
        }
    }

    private synchronized @Nullable LocalEndpoints local() {
        if (!isRead && file != null) {
            isRead = true;
            try {
                local = ConfigLoader.local(file);
            } catch (ConfigException e) {
                warnings.accept(
                        "trying the default ports, unless you set TRIVET_ENDPOINT, because of " + e.getMessage());
            }
        }
        return local;
    }
}
