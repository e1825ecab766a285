package io.trivet.server.cli;

import io.trivet.server.backup.Restorable;
import io.trivet.server.backup.Verification;
import io.trivet.server.cli.options.ToolCommand;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that reports on a backup. */
abstract class ReportCommand extends ToolCommand {
    @Parameters(paramLabel = "FILE", description = "a backup or an etcd file; - for standard input")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    Path file;

    @Option(names = "--json", description = "prints JSON")
    private boolean json;

    /** @param verification null when only the header of the backup was read */
    void report(Restorable backup, @Nullable Verification verification) throws IOException {
        new BackupReport(file, backup, verification).print(out(), json);
    }
}
