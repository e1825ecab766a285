package io.trivet.server.cli;

import io.trivet.server.Version;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.EtcdBackup;
import io.trivet.server.backup.Restore;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet restore}: fills the data directory of one node from a backup. */
@Command(
        name = "restore",
        description = {
            "Restores one node's data directory from a backup. Run it for each member, with the same file, "
                    + "before any of them starts. Together they form a new cluster.",
            "Nothing is changed until the whole file is verified. If it is interrupted, run it again."
        })
final class RestoreCommand extends ToolCommand {
    @Parameters(
            paramLabel = "FILE",
            description =
                    "a backup, an etcd snapshot, or member/snap/db of an etcd that no longer runs; - for standard input")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path file;

    @Option(names = "--config", paramLabel = "FILE", required = true, description = "the node's configuration")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path config;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "overrides a setting, as for the server")
    private List<String> overrides = List.of();

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            converter = FlagConverter.Revisions.class,
            description =
                    "how far above the backup's revision the new cluster starts, so that clients never see a revision"
                            + " reused; must be the same on all members; by default 1000000")
    private @Nullable Long bump;

    @Option(
            names = "--move-aside",
            description =
                    "renames an existing data directory with a timestamp; otherwise an existing directory is an error")
    private boolean moveAside;

    @Option(
            names = "--drop-tokens",
            description =
                    "omits the backup's tokens, which may have been revoked since; must be the same on all members")
    private boolean dropTokens;

    @Override
    protected void run() throws ConfigException, BackupException {
        Main.logOnlyWarnings();
        NodeConfig nodeConfig = ConfigLoader.load(config, overrides);
        Restore.Result result;
        try (BackupInput input = BackupInput.open(file, null, System.in);
                ProgressLine progress = new ProgressLine(err())) {
            result =
                    new Restore(nodeConfig, bump, moveAside, dropTokens, Version.current()).run(input.file(), progress);
        }
        if (result.used() >= result.revision()) {
            err().printf(
                            Locale.ROOT,
                            "warning: the node that was here is at revision %d, so clients may take new records for those that"
                                    + " they know: restore all members again with a larger --bump-revision%n",
                            result.used());
        }
        result.warnings().forEach(warning -> err().println("warning: " + warning));
        err().flush();
        print(nodeConfig, result);
    }

    private void print(NodeConfig nodeConfig, Restore.Result result) {
        if (result.movedAside() != null) {
            printf("the data directory that was there is now %s%n", result.movedAside());
        }
        printf(
                "%s %s in %s: %s; revisions go on above %d%n",
                result.again() ? "nothing to do, this was restored already:" : "restored",
                nodeConfig.nodeId(),
                nodeConfig.dataDir(),
                result.backup().description(),
                result.revision());
        if (result.backup() instanceof EtcdBackup etcd) {
            if (result.tokens() > 0) {
                printf(
                        "users: %d, roles: %d, as they were then; --drop-tokens leaves the users out%n",
                        result.tokens(), etcd.summary().roles());
                if (!etcd.summary().authEnabled()) {
                    print("authentication is off in this file; etcdctl auth enable turns it on");
                }
            }
            print("the TTL of leases restarts; etcd's history and the keys of its v2 API are not restored");
        } else if (result.tokens() > 0) {
            printf(
                    "its tokens work again, %d of them, also those that were revoked or changed since; --drop-tokens leaves"
                            + " them out%n",
                    result.tokens());
        }
    }
}
