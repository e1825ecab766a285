package io.trivet.server.cli;

import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.Restorable;
import io.trivet.server.cli.options.VersionProvider;
import io.trivet.server.failure.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code trivet snapshot inspect}: describes a backup by its head. */
@Command(
        name = "inspect",
        description =
                "Shows a backup's metadata: cluster, time, revision, keys and sizes. It reads the data only for an etcd file.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
final class InspectCommand implements Callable<Integer> {
    @Mixin
    private final ReportOptions report = new ReportOptions();

    @Override
    public Integer call() throws BackupException {
        Main.logOnlyWarnings();
        try (BackupInput input = BackupInput.open(report.file(), null, System.in)) {
            report.print(Restorable.inspect(input.file()), null);
        }
        return ExitCode.OK.code();
    }
}
