package io.trivet.server.cli;

import io.trivet.server.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code trivet snapshot}: backups as files. */
@Command(
        name = "snapshot",
        description = "Saves, inspects and verifies backups.",
        subcommands = {SaveCommand.class, InspectCommand.class, VerifyCommand.class})
final class SnapshotCommand extends CommandGroup {}
