package io.trivet.server.cli.follow;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.follow.Follower.Revision;
import io.trivet.server.cli.process.Program;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet mirror}. One thread updates the files and runs the user's command, so these never overlap. */
@Command(
        name = "mirror",
        description = {
            "Keeps a file in a directory for each key under a prefix, until Ctrl-C.",
            "It replaces files atomically, changes only its own, and keeps them through an outage."
        })
final class MirrorCommand extends FollowCommand {
    /** How soon an update is repeated that has failed, or has found another's file in the way. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    /** The exit codes for the signals that stop this process, but that a running {@link Program} takes for itself. */
    private static final Map<String, Integer> STOPPING = Map.of("HUP", 129, "INT", 130, "TERM", 143);

    @Parameters(index = "1", paramLabel = "DIR", description = "the directory; a missing one is created")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path path;

    @Option(
            names = "--on-change",
            paramLabel = "COMMAND",
            description = "a shell command to run after files have changed, such as 'nginx -s reload'")
    private @Nullable String onChange;

    @Option(
            names = "--once",
            description = "exit after one update: with the exit code of --on-change, or with 6 if a key gets no file")
    private boolean isOnce;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "the mode of all files, such as 644; by default a file keeps its mode, and a new one has 600")
    private @Nullable String mode;

    /** The exit code that a signal has decided; 0 if there was none. */
    private int stopCode;

    MirrorCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int follow(TrivetClient client, Bursts bursts) throws IOException, InterruptedException {
        if (path.toString().isEmpty()) {
            throw misuse("DIR is empty; the working directory is .");
        }
        try (Follower follower = open(client, bursts);
                Mirror mirror = new Mirror(path, prefix(), permissions())) {
            mirror.source().ifPresent(follower::resume);
            int code = update(mirror, follower);
            if (!isOnce) {
                keepUpdating(mirror, follower, bursts);
            }
            return stopCode == 0 ? code : stopCode;
        } catch (MirrorState.TakenException e) {
            throw misuse(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new IOException(sentence(e), e);
        }
    }

    private Permissions permissions() {
        if (mode != null && !mode.matches("0?[4-7][0-7][0-7]")) {
            throw misuse("--mode needs three octal digits that let the owner read, such as 644");
        }
        return new Permissions(mode == null ? null : Integer.valueOf(mode, 8));
    }

    private void keepUpdating(Mirror mirror, Follower follower, Bursts bursts) throws InterruptedException {
        String failure = "";
        while (stopCode == 0 && bursts.await(failure.isEmpty() && !mirror.isObstructed() ? FOR_EVER : RETRY)) {
            try {
                update(mirror, follower);
                failure = "";
            } catch (IOException e) {
                if (!failure.equals(Disk.reason(e))) {
                    warn(sentence(e) + "; retrying");
                }
                failure = Disk.reason(e);
            }
        }
    }

    private String sentence(IOException e) {
        return "cannot update " + (e instanceof FileSystemException failed ? failed.getFile() : path) + ": "
                + Disk.reason(e);
    }

    /** Returns the exit code of this update: 0 only if each key has its file, and the user's command has succeeded for them. */
    private int update(Mirror mirror, Follower follower) throws IOException, InterruptedException {
        Revision revision = follower.latest().orElse(null);
        if (revision == null) {
            return ExitCode.CLUSTER.code();
        }
        Map<String, String> skipped = mirror.update(revision.incarnation(), revision.records());
        follower.reportUnusable(skipped);
        if (mirror.hasChanged()) {
            warn(path + " has revision " + revision.number());
            int code = onChange == null ? 0 : run(onChange, revision);
            if (code != 0 || stopCode != 0) {
                return code;
            }
            mirror.acknowledgeChange();
        }
        return (skipped.isEmpty() ? ExitCode.OK : ExitCode.STORAGE).code();
    }

    private int run(String command, Revision revision) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of("TRIVET_REVISION", String.valueOf(revision.number()));
        Program program = Program.start(List.of("sh", "-c", command), environment);
        int code;
        try (program) {
            code = program.waitFor();
        }
        STOPPING.forEach((signal, its) -> stopCode = program.hasReceived(signal) ? its : stopCode);
        if (code != 0) {
            warn("the command of --on-change has exited with " + code);
        }
        return code;
    }
}
