package io.trivet.server.cli;

import io.trivet.server.cli.options.ToolCommand;
import java.util.List;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code trivet completion}. */
@Command(
        name = "completion",
        description = {
            "Prints the completion script for bash and zsh.",
            "For this shell: source <(${sys:trivet.command:-trivet} completion)"
        })
final class CompletionCommand extends ToolCommand {
    @Option(names = "--zsh-function", description = "print the file _trivet for a directory of zsh's fpath instead")
    private boolean isZshFunction;

    @Override
    protected void run() {
        if (isZshFunction) {
            print("#compdef trivet\n");
            printZshFunctions(spec.root());
            print(function(spec.root()) + " \"$@\"");
            return;
        }
        String script = AutoComplete.bash("trivet", spec.root().commandLine());
        // A completion file is sourced, so it needs no shebang. Also restores the shell's file name completion, which
        // picocli turns off for arguments that are not just files.
        print(script.replaceFirst("#!.*\n", "").replace("compopt +o default", "compopt -o default"));
    }

    /**
     * Prints native zsh functions. Picocli's script needs zsh's emulation of bash, which cannot be set up from within a
     * completion.
     */
    private void printZshFunctions(CommandSpec command) {
        List<CommandSpec> subcommands = subcommands(command);
        print(function(command) + "() {");
        print("  local context state state_descr line; typeset -A opt_args");
        print("  _arguments -S \\");
        for (OptionSpec option : command.options()) {
            String description = String.join(" ", option.description()).replaceAll("[\\[\\]\\\\]", "\\\\$0");
            String value = ":" + option.paramLabel().replace(":", "\\:") + ":_files";
            for (String name : option.names()) {
                String rest = option.arity().max() == 0 ? "[" + description + "]" : "=[" + description + "]" + value;
                print("    " + quote((option.isMultiValue() ? "*" : "") + name + rest) + " \\");
            }
        }
        if (subcommands.isEmpty()) {
            print("    '*:argument:_files'\n}\n");
            return;
        }
        print("    '1:command:->command' '*::argument:->argument' && return");
        print("  local -a choices=(");
        subcommands.forEach(each -> print("    " + quote(each.name() + ":" + summary(each))));
        print("  )\n  case $state:$words[1] in\n    command:*) _describe command choices ;;");
        subcommands.forEach(each -> print("    argument:" + each.name() + ") " + function(each) + " ;;"));
        print("  esac\n}\n");
        subcommands.forEach(this::printZshFunctions);
    }

    static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .toList();
    }

    /** The first sentence of the description, without its period. */
    private static String summary(CommandSpec command) {
        String format = String.join(" ", command.usageMessage().description()); // as picocli treats it
        return String.format(Locale.ROOT, format, new Object[0])
                .replace('\n', ' ')
                .split("\\.( |$)", 2)[0];
    }

    private static String function(CommandSpec command) {
        return "__" + command.qualifiedName("_");
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
