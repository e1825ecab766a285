package io.trivet.torture.options;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Parses and runs the command line of a tool. A {@link Duration} is given in seconds. An option that is given twice has its last value.
 * {@link OptionValues} says which values an option takes.
 */
public final class CommandLines {
    private static final int HELP_COLUMNS = 120;
    private static final int OPTION_COLUMNS = 36;

    private CommandLines() {}

    /** Runs the tool, or the subcommand that the arguments name, and returns the exit code. */
    public static int run(ToolCommand tool, List<String> arguments, PrintStream out, PrintStream err) {
        String program = new CommandLine(tool).getCommandName();
        String why;
        try {
            if (arguments.contains("--help") || arguments.contains("-h")) {
                out.print(help(tool));
                return ToolCommand.CORRECT;
            }
            return select(tool, arguments).run(out);
        } catch (UsageException e) {
            why = e.getMessage() + "; see " + program + " --help";
        } catch (IOException | RuntimeException e) {
            why = "it could not run: " + e.getMessage();
        } catch (InterruptedException e) {
            why = "interrupted";
        }
        err.println(program.replace("bin/", "") + ": " + why);
        return ToolCommand.CANNOT_RUN;
    }

    /**
     * Sets the options of a command, and returns it.
     *
     * @throws UsageException that says what is wrong, in one sentence
     */
    public static <C extends ToolCommand> C parse(C command, String... arguments) {
        select(command, List.of(arguments));
        return command;
    }

    /** The help of a tool and of all its subcommands. */
    public static String help(ToolCommand tool) {
        CommandLine line = commandLine(tool);
        StringBuilder help = new StringBuilder(line.getUsageMessage());
        line.getSubcommands().values().forEach(command -> help.append('\n').append(command.getUsageMessage()));
        return help.toString();
    }

    private static ToolCommand select(ToolCommand tool, List<String> arguments) {
        ParseResult parsed;
        try {
            parsed = commandLine(tool).parseArgs(arguments.toArray(String[]::new));
        } catch (UnmatchedArgumentException e) {
            boolean hasOptions = !e.getCommandLine().getCommandSpec().options().isEmpty();
            throw new UsageException("there is no " + (hasOptions ? "option " : "command ")
                    + e.getUnmatched().get(0));
        } catch (ParameterException e) {
            throw e.getCause() instanceof UsageException own ? own : new UsageException(String.valueOf(e.getMessage()));
        }
        if (parsed.hasSubcommand() && !parsed.matchedOptions().isEmpty()) {
            throw new UsageException(parsed.subcommand().commandSpec().name() + " must come before the options");
        }
        ToolCommand command = parsed.hasSubcommand()
                ? (ToolCommand) parsed.subcommand().commandSpec().userObject()
                : tool;
        command.complete();
        return command;
    }

    private static CommandLine commandLine(ToolCommand tool) {
        CommandLine line = new CommandLine(tool);
        prepare(line.getCommandSpec());
        return line.registerConverter(Duration.class, seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .setOverwrittenOptionsAllowed(true)
                .setAllowSubcommandsAsOptionParameters(true) // as in --after takeover
                .setExpandAtFiles(false)
                .setSeparator(" ")
                .setUsageHelpWidth(HELP_COLUMNS)
                .setUsageHelpLongOptionsMaxWidth(OPTION_COLUMNS);
    }

    private static void prepare(CommandSpec command) {
        command.usageMessage().sortOptions(false).abbreviateSynopsis(true);
        for (OptionSpec option : List.copyOf(command.options())) {
            command.remove(option).addOption(option.typeInfo().isBoolean() ? option : OptionValues.checked(option));
        }
        command.subcommands().values().forEach(subcommand -> prepare(subcommand.getCommandSpec()));
    }
}
