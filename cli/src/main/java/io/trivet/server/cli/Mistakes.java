package io.trivet.server.cli;

import io.trivet.server.cli.options.HelpRequest;
import io.trivet.server.failure.ExitCode;
import java.io.PrintWriter;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains an invalid command line. Of the arguments that nothing takes, it repeats only names: the others may be secrets. */
final class Mistakes {
    private static final Pattern OPTION_NAME = Pattern.compile("-[A-Za-z]|--[a-z][a-z0-9-]*");

    private Mistakes() {}

    /** Prints the mistake. A command's full usage is omitted, as it would push the message off the screen. */
    static int explain(ParameterException mistake) {
        ParameterException first = first(mistake);
        CommandLine command = first.getCommandLine();
        PrintWriter err = command.getErr();
        // picocli quotes an option that it finds in place of a value.
        err.println(
                first instanceof UnmatchedArgumentException unmatched
                        ? sentence(unmatched)
                        : String.valueOf(first.getMessage()).replaceFirst("(?s)( but found '--[\\w-]+)=.*'", "$1'"));
        if (command.getParent() == null && !(first instanceof UnmatchedArgumentException)) {
            command.usage(err);
        } else {
            UnmatchedArgumentException.printSuggestions(first, err);
            err.println("See " + command.getCommandSpec().qualifiedName() + " --help");
        }
        err.flush();
        return ExitCode.CONFIGURATION.code();
    }

    /** An argument that nothing takes causes later mistakes: the value of an unknown option is taken for a parameter. */
    private static ParameterException first(ParameterException mistake) {
        ParameterException first = mistake;
        for (CommandLine command = mistake.getCommandLine(); command != null; command = command.getParent()) {
            List<String> unmatched = command.getUnmatchedArguments();
            if (!unmatched.isEmpty()) {
                first = new UnmatchedArgumentException(command, unmatched);
            }
        }
        return first;
    }

    private static String sentence(UnmatchedArgumentException mistake) {
        String argument = mistake.getUnmatched().getFirst();
        String name = argument.split("=", 2)[0];
        if (OPTION_NAME.matcher(name).matches()) {
            return "there is no option '" + name + "'";
        } else if (argument.startsWith("-")) {
            return "an argument is taken for an unknown option; " + HelpRequest.DASH_ADVICE;
        }
        return mistake.getCommandLine().getSubcommands().isEmpty()
                ? "there are too many arguments; put quotes around one with spaces"
                : "there is no command '" + argument + "'";
    }
}
