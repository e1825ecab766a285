package io.trivet.server.cli;

import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.Verification;
import io.trivet.server.cli.options.VersionProvider;
import io.trivet.server.failure.ExitCode;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code trivet snapshot verify}: whether a backup can be restored. */
@Command(
        name = "verify",
        description =
                "Verifies that a backup can be restored: all digests match, and its store opens and is consistent.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
final class VerifyCommand implements Callable<Integer> {
    @Mixin
    private final ReportOptions report = new ReportOptions();

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            description =
                    "the temporary directory for the extracted store, which needs as much space as the backup; by default that of FILE")
    private @Nullable Path temporary;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws BackupException {
        Main.logOnlyWarnings();
        Verification result;
        try (BackupInput input = BackupInput.open(report.file(), temporary, System.in);
                ProgressLine progress = new ProgressLine(spec.commandLine().getErr())) {
            result = Verification.run(input.file(), input.temporary(), progress);
        }
        report.print(result.backup(), result);
        return ExitCode.OK.code();
    }
}
