package io.trivet.server.cli;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What man pages and completions show of picocli's model. */
final class CommandModel {
    private CommandModel() {}

    static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .toList();
    }

    static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream().filter(option -> !option.hidden()).toList();
    }

    /** The first sentence of the description, without its period. */
    static String summary(CommandSpec command) {
        String description = text(command.usageMessage().description()).replace('\n', ' ');
        return description.split("\\.( |$)", 2)[0];
    }

    /** Picocli takes each line of a description or footer for a format. */
    static String text(String[] lines) {
        return String.format(Locale.ROOT, String.join("\n", lines), new Object[0]);
    }
}
