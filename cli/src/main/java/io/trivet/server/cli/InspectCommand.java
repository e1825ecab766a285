package io.trivet.server.cli;

import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.Restorable;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code trivet snapshot inspect}: describes a backup by its head. */
@Command(
        name = "inspect",
        description =
                "Shows a backup's metadata: cluster, time, revision, keys and sizes. It reads the data only for an etcd file.")
final class InspectCommand extends ReportCommand {
    @Override
    protected void run() throws BackupException, IOException {
        Main.logOnlyWarnings();
        try (BackupInput input = BackupInput.open(file, null, System.in)) {
            report(Restorable.inspect(input.file()), null);
        }
    }
}
