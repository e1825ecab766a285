package io.trivet.server.cli;

import io.trivet.server.backup.Restorable;
import io.trivet.server.backup.Verification;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options of the commands that report on a backup. */
final class ReportOptions {
    @Parameters(paramLabel = "FILE", description = "a backup or an etcd file; - for standard input")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path file;

    @Option(names = "--json", description = "prints JSON")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    Path file() {
        return file;
    }

    /** @param verification null when only the head of the backup was read */
    void print(Restorable backup, @Nullable Verification verification) {
        new BackupReport(file, backup, verification).print(spec.commandLine().getOut(), json);
    }
}
