package io.trivet.server.cli.migrate;

import io.trivet.etcd.AuthenticateRequest;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.config.SecretFile;
import io.trivet.server.config.TextFile;
import io.trivet.server.migrate.Peer;
import io.trivet.server.text.NodeUrl;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How to reach etcd. Missing options are taken from etcdctl's environment variables. */
final class SourceOptions {
    @Option(
            names = "--from",
            paramLabel = "URL",
            split = ",",
            description = "etcd endpoints, such as https://10.0.0.1:2379")
    private List<String> urls = List.of();

    @Option(
            names = "--from-ca",
            paramLabel = "FILE",
            defaultValue = "${env:ETCDCTL_CACERT}",
            description = "the CA of etcd, in PEM; or ETCDCTL_CACERT, or else --ca")
    private @Nullable Path authorities;

    @Option(
            names = "--from-cert",
            paramLabel = "FILE",
            defaultValue = "${env:ETCDCTL_CERT}",
            description = "your client certificate for etcd; or ETCDCTL_CERT, or else --cert")
    private @Nullable Path certificate;

    @Option(
            names = "--from-key",
            paramLabel = "FILE",
            defaultValue = "${env:ETCDCTL_KEY}",
            description = "the private key of that certificate; or ETCDCTL_KEY, or else --key")
    private @Nullable Path key;

    @Option(
            names = "--from-user",
            paramLabel = "NAME",
            defaultValue = "${env:ETCDCTL_USER}",
            description = "an etcd user with the root role, or NAME:PASSWORD; or ETCDCTL_USER")
    private @Nullable String user;

    @Option(
            names = "--from-password-file",
            paramLabel = "FILE",
            description = "a file with that user's password; or else ETCDCTL_PASSWORD")
    private @Nullable Path passwordFile;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** @param cluster supplies the TLS files that are not given for etcd */
    Peer peer(Endpoints cluster) {
        Path trusted = Endpoints.given(authorities);
        Path own = Endpoints.given(certificate);
        Path ownKey = Endpoints.given(key);
        if ((own == null) != (ownKey == null)) {
            throw wrong("--from-cert and --from-key go together");
        }
        boolean hasFiles = trusted != null || own != null;
        List<URI> nodes = urls.stream()
                .filter(url -> !url.isBlank())
                .map(url -> parse(url.strip(), hasFiles))
                .toList();
        if (nodes.isEmpty()) {
            throw wrong("name the members of etcd with --from");
        }
        return new Peer(Peer.ETCD, nodes, cluster.tls(trusted, own, ownKey), () -> "", login());
    }

    /** Whether {@link #peer} has a password or a client certificate. */
    boolean hasCredentials(Endpoints cluster) {
        return (user != null && !user.isEmpty()) || Endpoints.given(certificate) != null || cluster.hasCertificate();
    }

    /** The result of {@link #peer} without its credentials. */
    Peer stranger(Peer etcd, Endpoints cluster) {
        return new Peer(Peer.ETCD, etcd.nodes(), cluster.anonymousTls(Endpoints.given(authorities)), () -> "", null);
    }

    /** Parses a member's URL. As in etcdctl, TLS files imply https when no scheme is given. */
    private URI parse(String url, boolean hasFiles) {
        try {
            URI node = NodeUrl.parse(hasFiles && !url.contains("://") ? "https://" + url : url);
            if (node.getHost() != null) {
                return node;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, with etcd's port in the example.
        }
        throw wrong("--from has '" + NodeUrl.shown(url) + "': a member is written like https://10.0.0.1:2379");
    }

    private @Nullable AuthenticateRequest login() {
        if (user == null || user.isEmpty()) {
            if (passwordFile != null) {
                throw wrong("--from-password-file goes with --from-user");
            }
            return null;
        }
        String password = passwordFile != null ? read(passwordFile) : System.getenv("ETCDCTL_PASSWORD");
        String[] parts = password == null ? user.split(":", 2) : new String[] {user, password};
        if (parts.length < 2) {
            throw wrong("--from-user needs --from-password-file, or ETCDCTL_PASSWORD");
        }
        return AuthenticateRequest.newBuilder()
                .setName(parts[0])
                .setPassword(parts[1])
                .build();
    }

    /** Reads the file's first line, untrimmed: spaces may be part of a password. */
    private String read(Path file) {
        try {
            return TextFile.read(file).lines().findFirst().orElse("");
        } catch (IOException e) {
            throw wrong("cannot read the password in " + SecretFile.shown(file) + ": " + Disk.reason(e));
        }
    }

    private CommandLine.ParameterException wrong(String message) {
        return new CommandLine.ParameterException(spec.commandLine(), message);
    }
}
