package io.trivet.server.cli;

import io.trivet.server.cli.options.BaseCommand;
import io.trivet.server.failure.ExitCode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code trivet completion}. */
@Command(
        name = "completion",
        description = {
            "Prints the completion script for bash and zsh.",
            "For this shell: source <(bin/trivet completion)"
        })
final class CompletionCommand extends BaseCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        PrintWriter out = out();
        String script = AutoComplete.bash("trivet", spec.root().commandLine());
        // picocli turns off the shell's own completion, of files, for arguments that may be more than a file's name
        out.println(script.replace("compopt +o default", "compopt -o default"));
        out.flush();
        return ExitCode.OK.code();
    }
}
