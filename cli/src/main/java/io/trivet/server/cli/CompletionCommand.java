package io.trivet.server.cli;

import io.trivet.server.cli.options.VersionProvider;
import io.trivet.server.failure.ExitCode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code trivet completion}. */
@Command(
        name = "completion",
        description = {
            "Prints the completion script for bash and zsh.",
            "For this shell: source <(bin/trivet completion)"
        },
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
final class CompletionCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        String script = AutoComplete.bash("trivet", spec.root().commandLine());
        // picocli turns off the shell's own completion, of files, for arguments that may be more than a file's name
        out.println(script.replace("compopt +o default", "compopt -o default"));
        out.flush();
        return ExitCode.OK.code();
    }
}
