package io.trivet.server.cli.options;

import io.trivet.server.Version;
import io.trivet.server.backup.EtcdBackup;
import io.trivet.server.backup.Restore;
import io.trivet.server.backup.TokenChoice;
import io.trivet.server.cli.systemd.ServiceMounts;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the output of the commands that restore a data directory. */
public final class RestoreOptions {
    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "overrides a setting, as for the server")
    private List<String> overrides = List.of();

    @Option(
            names = "--move-aside",
            description =
                    "renames an existing data directory with a timestamp; otherwise an existing directory is an error")
    private boolean moveAside;

    @Option(
            names = "--tokens",
            paramLabel = "keep|drop",
            description =
                    "keeps or omits the backup's tokens and users, which may have been revoked since; required if it has any, and must be the same on all members")
    private @Nullable TokenChoice tokens;

    /** Loads a node's configuration, and requires the disk of its data directory. */
    public NodeConfig node(Path config) throws ConfigException {
        NodeConfig node = ConfigLoader.load(config, overrides);
        ServiceMounts.requireMounted("data_dir", node.dataDir());
        return node;
    }

    /** @param isEmpty whether the data directory is known to have no data, so that it needs no {@code --move-aside} */
    public Restore restore(NodeConfig node, @Nullable Long bump, boolean isEmpty) {
        return new Restore(node, bump, moveAside || isEmpty, tokens, Version.current());
    }

    public static void report(NodeConfig nodeConfig, Restore.Result result, PrintWriter out, PrintWriter err) {
        result.warnings().forEach(warning -> err.println("warning: " + warning));
        err.flush();
        if (result.movedAside() != null) {
            out.printf(Locale.ROOT, "the data directory that was there is now %s%n", result.movedAside());
        }
        out.printf(
                Locale.ROOT,
                "%s %s in %s: %s; revisions go on above %d%s%n",
                result.again() ? "nothing to do, this was restored already:" : "restored",
                nodeConfig.nodeId(),
                nodeConfig.dataDir(),
                result.backup().description(),
                result.revision(),
                result.isByAge() ? ", raised by the backup's age when the cluster forms" : "");
        if (result.backup() instanceof EtcdBackup etcd) {
            if (result.tokens() > 0) {
                out.printf(
                        Locale.ROOT,
                        "users: %d, roles: %d, as they were then%n",
                        result.tokens(),
                        etcd.summary().roles());
                if (!etcd.summary().authEnabled()) {
                    out.println("authentication is off in this file; etcdctl auth enable turns it on");
                }
            }
            out.println("the TTL of leases restarts; etcd's history and the keys of its v2 API are not restored");
        } else if (result.tokens() > 0) {
            out.printf(
                    Locale.ROOT,
                    "its tokens work again, %d of them, also those that were revoked or changed since%n",
                    result.tokens());
        }
        out.flush();
    }
}
