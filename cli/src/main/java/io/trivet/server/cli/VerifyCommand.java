package io.trivet.server.cli;

import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.Verification;
import io.trivet.server.cli.options.ProgressLine;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code trivet snapshot verify}: checks that a backup can be restored. */
@Command(
        name = "verify",
        description =
                "Verifies that a backup can be restored: all digests match, and its store opens and is consistent.")
final class VerifyCommand extends ReportCommand {
    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            description =
                    "the temporary directory for the extracted store, which needs as much space as the backup; by default that of FILE")
    private @Nullable Path temporary;

    @Override
    protected void run() throws BackupException, IOException {
        Main.logOnlyWarnings();
        Verification result;
        try (BackupInput input = BackupInput.open(file, temporary, System.in);
                ProgressLine progress = new ProgressLine(err())) {
            result = Verification.run(input.file(), input.temporary(), progress);
        }
        report(result.backup(), result);
    }
}
