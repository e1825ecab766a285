package io.trivet.server.cli;

import io.trivet.server.Version;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.ClusterBackup;
import io.trivet.server.backup.DirectoryTarget;
import io.trivet.server.backup.FileTarget;
import io.trivet.server.backup.OldBackups;
import io.trivet.server.backup.Source;
import io.trivet.server.backup.StoppedNode;
import io.trivet.server.backup.Target;
import io.trivet.server.backup.Target.Saved;
import io.trivet.server.cli.options.ClusterCommand;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.process.Launcher;
import io.trivet.server.cli.systemd.ServiceMounts;
import io.trivet.server.config.ConfigException;
import io.trivet.server.text.Sizes;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code trivet snapshot save}: saves a backup of a running node, or from the data directory of one that will not run
 * again.
 */
@Command(
        name = "save",
        description = {
            "Saves a backup of a running cluster, from the first node that provides one.",
            "With --keep, it is saved in a directory and named after cluster, time and revision. The "
                    + "cluster's oldest backups there are deleted, but none with a higher revision, nor the newest of another "
                    + "incarnation of the cluster.",
            "With --data-dir, it is built from the store and the whole log of a stopped node, which are not "
                    + "modified. Use this for disaster recovery after a permanent loss of quorum."
        })
final class SaveCommand extends ClusterCommand {
    private static final String STANDARD_OUTPUT = "-";

    @Parameters(
            paramLabel = "FILE",
            description =
                    "the output file, or an existing directory with --keep; the file appears only once it is complete and "
                            + "verified; - for standard output")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path file;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "the data directory of a stopped node")
    private @Nullable Path dataDir;

    @Option(
            names = "--salvage",
            description =
                    "with --data-dir, reads a corrupt log as far as it can; the backup may lack acknowledged writes")
    private boolean salvages;

    @Option(
            names = "--stale",
            description = "saves a node's local state, even without a quorum, and prints how stale it may be")
    private boolean isStale;

    @Option(names = "--force", description = "overwrites an existing FILE")
    private boolean force;

    @Option(
            names = "--keep",
            paramLabel = "N",
            converter = FlagConverter.Limit.class,
            description = "how many backups of the cluster to keep in the directory, including the new one")
    private @Nullable Long keep;

    @Option(
            names = "--patience",
            paramLabel = "DURATION",
            converter = FlagConverter.Timeout.class,
            defaultValue = "2m",
            description =
                    "how long a node may send nothing before the next is tried, and how long to wait while all nodes "
                            + "are busy with other backups; a node first reads what is new since its last snapshot; by default "
                            + "2m")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Duration idleTimeout;

    @Override
    protected void run() throws BackupException, ConfigException, InterruptedException {
        Main.logOnlyWarnings();
        checkOptions();
        if (file.toString().equals(STANDARD_OUTPUT)) {
            cluster().writeTo(new FileOutputStream(Launcher.output()));
            return;
        }
        ServiceMounts.requireMounted("the backup", file);
        if (dataDir != null) {
            ServiceMounts.requireMounted("--data-dir", dataDir);
        }
        Target target = keep == null ? new FileTarget(file, force) : new DirectoryTarget(file, Clock.systemUTC());
        Saved saved = dataDir == null ? cluster().save(node -> save(target, node)) : fromDirectory(target, dataDir);
        print(saved);
        if (keep != null) {
            OldBackups.delete(saved, keep, new Rotation());
        }
    }

    private final class Rotation implements OldBackups.Report {
        @Override
        public void deleted(Path old) {
            print("deleted " + old);
        }

        /** Warns on standard error, which cron sends to the operator. */
        @Override
        public void kept(Path old, String reason) {
            warn("kept " + old + ": " + reason + "; move or delete it once you no longer need it");
        }
    }

    private void print(Saved saved) {
        CheckpointManifest manifest = saved.backup().manifest();
        printf(
                "saved %s: cluster %s, revision %d, %d keys, %s, SHA-256 %s%n",
                saved.file(),
                manifest.clusterId(),
                manifest.revision(),
                manifest.keys(),
                Sizes.format(saved.backup().bytes()),
                saved.backup().digest());
    }

    private void checkOptions() {
        if (dataDir != null && endpoints.areGiven()) {
            throw misuse("--data-dir goes neither with --endpoint nor with --config");
        } else if (salvages && dataDir == null) {
            throw misuse("--salvage needs --data-dir");
        } else if (isStale && (keep != null || dataDir != null)) {
            throw misuse("--stale goes neither with --keep nor with --data-dir");
        } else if (keep != null && (force || dataDir != null)) {
            throw misuse("--keep goes neither with --force nor with --data-dir");
        } else if (file.toString().equals(STANDARD_OUTPUT) && (keep != null || force || dataDir != null)) {
            throw misuse(
                    "- stands for standard output, and goes neither with --keep nor with --force nor with --data-dir");
        }
    }

    private ClusterBackup cluster() throws ConfigException {
        return new ClusterBackup(endpoints.all(), endpoints::connectTo, idleTimeout, isStale, this::warn);
    }

    private Saved fromDirectory(Target target, Path directory) throws BackupException {
        Path absolute = file.toAbsolutePath().normalize();
        Path work = absolute.resolveSibling(absolute.getFileName() + ".trivet-work");
        return save(target, new StoppedNode(directory, work, Version.current(), salvages));
    }

    private Saved save(Target target, Source source) throws BackupException {
        try (ProgressLine progress = new ProgressLine(err())) {
            return target.save(source, progress);
        }
    }
}
