package io.trivet.server.cli;

import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.Restore;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.options.RestoreOptions;
import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.cli.systemd.ServiceMounts;
import io.trivet.server.config.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet restore}: fills the data directory of one node from a backup. */
@Command(
        name = "restore",
        description = {
            "Restores one node's data directory from a backup. Run it for each member, with the same file, "
                    + "before any of them starts. Together they form a new cluster.",
            "For several members on one machine, repeat --config: the file is then verified once.",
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
    private List<Path> configs = List.of();

    @Mixin
    private final RestoreOptions options = new RestoreOptions();

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            converter = FlagConverter.Revisions.class,
            description =
                    "starts the new cluster exactly N revisions above the backup; must be the same on all members, and exceed the"
                            + " revisions made since, also by earlier restores; by default the bump grows with the backup's age, and is"
                            + " a billion for a file of etcd")
    private @Nullable Long bump;

    @Override
    protected void run() throws ConfigException, BackupException {
        Main.logOnlyWarnings();
        List<Restore> members = new ArrayList<>();
        for (Path config : configs) {
            members.add(options.restore(options.node(config), bump, false));
        }
        if (!file.toString().equals("-")) {
            ServiceMounts.requireMounted("the backup", file);
        }
        try (BackupInput input = BackupInput.open(file, null, System.in);
                ProgressLine progress = new ProgressLine(err())) {
            Restore.runAll(members, input.file(), progress, (node, result) -> {
                progress.endPass();
                RestoreOptions.report(node, result, out(), err());
            });
        }
    }
}
