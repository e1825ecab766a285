package io.trivet.server.cli.archive;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.replay.TimelineChoice;
import io.trivet.server.failure.ExitCode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --ignore-fork} option of the commands that output archived data. */
final class ForkOption {
    @Option(
            names = "--ignore-fork",
            description = "reads the --timeline past its fork, where the data may be that of a copy of the cluster")
    private boolean ignoresFork;

    TimelineChoice choice(@Nullable String timeline) throws ArchiveException {
        if (ignoresFork && timeline == null) {
            throw new ArchiveException(ExitCode.CONFIGURATION, "--ignore-fork needs --timeline");
        }
        return new TimelineChoice(timeline, ignoresFork);
    }
}
