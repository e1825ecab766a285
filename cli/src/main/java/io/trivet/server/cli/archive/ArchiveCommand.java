package io.trivet.server.cli.archive;

import io.trivet.server.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code trivet archive}: continuous backup. */
@Command(
        name = "archive",
        description = "Backs up continuously to S3 or a directory, and extracts any point in time.",
        subcommands = {
            RunCommand.class,
            ListCommand.class,
            ChangesCommand.class,
            ExtractCommand.class,
            RestoreCommand.class,
            VerifyCommand.class
        })
public final class ArchiveCommand extends CommandGroup {}
