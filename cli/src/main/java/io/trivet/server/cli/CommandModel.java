package io.trivet.server.cli;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The parts of picocli's model that completions show. */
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
        String format = String.join(" ", command.usageMessage().description()); // as picocli treats it
        return String.format(Locale.ROOT, format, new Object[0])
                .replace('\n', ' ')
                .split("\\.( |$)", 2)[0];
    }
}
