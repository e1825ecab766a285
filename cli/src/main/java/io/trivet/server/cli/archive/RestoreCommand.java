package io.trivet.server.cli.archive;

import io.trivet.server.Version;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.replay.Extraction;
import io.trivet.server.archive.replay.ExtractionGoal;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.FileTarget;
import io.trivet.server.backup.Restore;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.options.RestoreOptions;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.NodeConfig;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code trivet archive restore}: extracts and restores, for members that cannot share a file. */
@Command(
        name = "restore",
        description = {
            "Restores one node's data directory from a point in time. Run it for each member, with the same point and options. Together they form a new cluster.",
            "If it is interrupted, run it again."
        })
final class RestoreCommand extends ReplayCommand {
    @Mixin
    private final PointOptions point = new PointOptions();

    @Option(names = "--config", paramLabel = "FILE", required = true, description = "the node's configuration")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path config;

    @Mixin
    private final RestoreOptions options = new RestoreOptions();

    @Mixin
    private final ForkOption fork = new ForkOption();

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            converter = FlagConverter.Revisions.class,
            description =
                    "starts the new cluster exactly N revisions above the point; must be the same on all members, and exceed the revisions made since, also by earlier restores; by default the bump passes every archived revision, and grows with the point's age")
    private @Nullable Long bump;

    @Option(
            names = "--if-empty",
            description =
                    "does nothing if the data directory has data; an interrupted restore has none, nor has an empty node that never joined a cluster")
    private boolean ifEmpty;

    @SuppressWarnings("NullAway.Init") // prepare sets it
    private NodeConfig node;

    @Override
    void prepare() throws ConfigException {
        if (point.goals().size() != 1) {
            throw misuse("name the point with exactly one of --at TIME and --revision N");
        }
        node = options.node(config);
    }

    @Override
    boolean isNeeded() throws BackupException {
        if (ifEmpty && Restore.hasData(node)) {
            print("nothing to do: " + node.dataDir() + " has data");
            return false;
        }
        Instant relative = point.relativeTime();
        if (relative != null && node.members().size() > 1) {
            throw misuse(
                    "a time that counts back from now would give each member another point, and they would form no cluster;"
                            + " give all the same one, such as --at " + relative);
        }
        return true;
    }

    @Override
    void run(ReplaySession session, @Nullable String timeline) throws ArchiveException, BackupException {
        ExtractionGoal goal = point.goals().get(0);
        Path file = session.work().path().resolve("extract.trivet");
        Extraction.Result extract = new Extraction(session, goal, new FileTarget(file, false), Version.current())
                .run(fork.choice(timeline));
        if (extract.mayMove()) {
            warn(goal
                    + " is the last in the archive, so leases and tokens may still change in it; if the old cluster is still being archived, restore all members with --at "
                    + extract.time());
        }
        if (isNeeded()) { // a node may have run meanwhile
            Restore.Result result = options.restore(node, bump, ifEmpty).run(file, session.progress());
            session.progress().begin("").accept(0); // closes the last pass before the result is printed
            RestoreOptions.report(node, result, out(), err());
        }
    }
}
