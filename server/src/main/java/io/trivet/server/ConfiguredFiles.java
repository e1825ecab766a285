package io.trivet.server;

import io.trivet.server.auth.RootTokens;
import io.trivet.server.auth.TokenFile;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.SecretFile;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.tls.TlsException;
import io.trivet.server.tls.TlsFiles;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that a node can read the files that its configuration names. TLS checks the content of its files itself. */
public final class ConfiguredFiles {
    private ConfiguredFiles() {}

    /** Checks that this process can read the root token's file, and that the root tokens are long enough. */
    static void check(NodeConfig config) {
        String inline = config.auth().rootToken().text();
        if (!inline.isEmpty()) {
            RootTokens.requireSafe(config.auth(), "auth.root_token", inline);
        }
        Path token = config.auth().rootTokenFile();
        if (token != null) {
            try {
                RootTokens.requireSafe(config.auth(), token, TokenFile.read(token));
            } catch (IOException e) {
                String user = System.getProperty("user.name");
                String reason = Disk.reason(e) + (e instanceof AccessDeniedException ? remedy(user, token) : "");
                throw Reason.CONFIGURATION.because(
                        "the user " + user + " cannot read the root token in " + SecretFile.shown(token) + ": "
                                + reason,
                        e);
            }
        }
    }

    /** Why this process could not start a node with the files as they are now; empty when it could. */
    static String obstacle(NodeConfig config) {
        try {
            check(config);
            read("http.tls", config.http().tls());
            read("raft.tls", config.raft().tls());
            return "";
        } catch (Refusal | TlsException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void read(String section, NodeConfig.@Nullable Tls tls) throws TlsException {
        if (tls != null) {
            TlsFiles.open(section, tls);
        }
    }

    /**
     * Checks the files for this process, and for the user that runs the node: the administrator may be able to read
     * what the node cannot.
     */
    public static void checkForNode(NodeConfig config) {
        check(config);
        Optional<NodeUser> user = NodeUser.other(config.dataDir());
        if (user.isPresent()) {
            Optional<Path> refused =
                    files(config).filter(file -> !user.get().canRead(file)).findFirst();
            if (refused.isPresent()) {
                throw Reason.CONFIGURATION.because(
                        "the user " + user.get().name() + ", which owns the data directory, cannot read "
                                + refused.get() + remedy(user.get().name(), refused.get()));
            }
        }
    }

    private static Stream<Path> files(NodeConfig config) {
        Stream<@Nullable Path> tls = Stream.of(
                        config.http().tls(), config.raft().tls())
                .filter(Objects::nonNull)
                .flatMap(each -> Stream.of(each.certificate(), each.key(), each.authorities()));
        return Stream.concat(Stream.ofNullable(config.auth().rootTokenFile()), tls.filter(Objects::nonNull));
    }

    /** Advice for an unreadable file: it may belong to another user, or a parent directory may be inaccessible. */
    private static String remedy(String user, Path file) {
        return ": run chown " + user + " " + file + ", and let this user open its directories";
    }
}
