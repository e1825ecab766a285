package io.trivet.server.cli;

import io.trivet.server.cli.options.ToolCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code trivet completion}. */
@Command(
        name = "completion",
        description = {
            "Prints the completion script for bash and zsh.",
            "For this shell: source <(bin/trivet completion)"
        })
final class CompletionCommand extends ToolCommand {
    @Override
    protected void run() {
        String script = AutoComplete.bash("trivet", spec.root().commandLine());
        // picocli turns off the shell's own completion, of files, for arguments that may be more than a file's name
        print(script.replace("compopt +o default", "compopt -o default"));
    }
}
