package io.trivet.server.cli.archive;

import io.trivet.server.Version;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.replay.Extraction;
import io.trivet.server.archive.replay.ExtractionGoal;
import io.trivet.server.archive.replay.Points;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.FileTarget;
import io.trivet.server.backup.Target;
import io.trivet.server.cli.options.Times;
import io.trivet.server.cli.systemd.ServiceMounts;
import io.trivet.server.text.Sizes;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.disk.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet archive extract}. */
@Command(
        name = "extract",
        description = {
            "Writes an ordinary backup of one point in time, for restore or export --backup.",
            "If the archive lacks that point, it fails and names the nearest ones."
        })
final class ExtractCommand extends ReplayCommand {
    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "the backup, which is not encrypted; it appears only once it is complete and verified")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path file;

    @Mixin
    private final PointOptions point = new PointOptions();

    @Mixin
    private final ForkOption fork = new ForkOption();

    @Option(names = "--latest", description = "the end of the archive")
    private boolean isLatest;

    @Option(names = "--force", description = "overwrites an existing FILE")
    private boolean force;

    @SuppressWarnings("NullAway.Init") // prepare sets it
    private FileTarget target;

    @Override
    void prepare() throws BackupException {
        ServiceMounts.requireMounted("the backup", file);
        if (point.goals().size() + (isLatest ? 1 : 0) != 1) {
            throw misuse("name the point with exactly one of --at TIME, --revision N and --latest");
        } else if (file.toString().equals("-") || Files.isDirectory(file)) {
            throw misuse("FILE must name a file, not a directory or standard output");
        } else if (isIdentity(file)) {
            throw misuse("FILE is a private key; name another file for the backup");
        } else if (!Files.isDirectory(Disk.parent(file))) {
            throw misuse("there is no directory " + Disk.parent(file));
        } else if (!Files.isWritable(Disk.parent(file))) {
            throw misuse("cannot write in " + Disk.parent(file));
        }
        target = new FileTarget(file, force);
    }

    @Override
    Path defaultTemporary() {
        return Disk.parent(file);
    }

    @Override
    void run(ReplaySession session, @Nullable String timeline) throws ArchiveException, BackupException {
        ExtractionGoal goal =
                isLatest ? new ExtractionGoal.Latest() : point.goals().get(0);
        Target hidden = target.through(workDirectory(Disk.parent(file)).path());
        Extraction.Result result = new Extraction(session, goal, hidden, Version.current()).run(fork.choice(timeline));
        session.progress().begin("").accept(0); // closes the last pass before the result is printed
        BackupFile backup = result.saved().backup();
        CheckpointManifest manifest = backup.manifest();
        printf(
                "extracted %s: cluster %s, %d keys, %s, SHA-256 %s%n",
                file, manifest.clusterId(), manifest.keys(), Sizes.format(backup.bytes()), backup.digest());
        printf(
                "point: %s%s, revision %d, index %d, timeline %s%n",
                Points.text(result.time()),
                isLatest ? " (" + Times.age(result.time(), Instant.now()) + ")" : "",
                manifest.revision(),
                manifest.index(),
                result.timeline());
    }
}
