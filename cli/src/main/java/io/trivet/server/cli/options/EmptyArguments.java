package io.trivet.server.cli.options;

import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Rejects what a shell makes of a variable that is not set. An empty option would act like its default, and an empty path like the
 * working directory. Other parameters, such as a value, may be empty.
 */
public final class EmptyArguments {
    private EmptyArguments() {}

    public static void check(ParseResult parsed) {
        for (ParseResult level = parsed; level != null; level = level.subcommand()) {
            for (ArgSpec argument : level.matchedArgs()) {
                boolean needsText = argument.isOption()
                        ? argument.arity().max() > 0
                        : List.of(argument.auxiliaryTypes()).contains(Path.class);
                if (needsText && argument.originalStringValues().contains("")) {
                    String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                    throw new ParameterException(
                            level.commandSpec().commandLine(),
                            name + " is empty, perhaps because a variable is not set");
                }
            }
        }
    }
}
