package io.trivet.server.cli;

import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.config.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code trivet man-pages}, for packaging. */
@Command(name = "man-pages", hidden = true, description = "Writes a man page for each command.")
final class ManPagesCommand extends ToolCommand {
    @Parameters(paramLabel = "DIRECTORY", description = "where to write them")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path directory;

    @Override
    protected void run() throws IOException {
        System.clearProperty(Installation.HOME); // the pages are for the package, wherever it is built
        System.clearProperty(Installation.COMMAND);
        Files.createDirectories(directory);
        write(spec.root());
    }

    private void write(CommandSpec command) throws IOException {
        Files.writeString(directory.resolve(ManPage.name(command) + ".1"), ManPage.of(command));
        for (CommandSpec subcommand : CommandModel.subcommands(command)) {
            write(subcommand);
        }
    }
}
