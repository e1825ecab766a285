package io.trivet.server.cli;

import io.trivet.server.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A command's help in roff. It has no date, so that builds are reproducible. */
final class ManPage {
    private final StringBuilder page = new StringBuilder();

    private ManPage() {}

    /** The page's name, such as {@code trivet-member-add}. */
    static String name(CommandSpec command) {
        return command.qualifiedName("-");
    }

    static String of(CommandSpec command) {
        return new ManPage().write(command);
    }

    private String write(CommandSpec command) {
        line(".TH " + escape(name(command).toUpperCase(Locale.ROOT)) + " 1 \"\" \"Trivet " + Version.current()
                + "\" \"Trivet Manual\"");
        line(".nh\n.ad l\n.SH NAME"); // no hyphenation, which would break options
        line(escape(name(command)) + " \\- " + escape(CommandModel.summary(command)));
        line(".SH SYNOPSIS");
        String synopsis = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
        line(escape(synopsis.strip()
                .replaceAll("\\|\\s+", "| ")
                .replaceAll("=\\s+", "=")
                .replaceAll("\\s+", " ")));
        line(".SH DESCRIPTION");
        paragraphs(CommandModel.text(command.usageMessage().description()));
        arguments("ARGUMENTS", command.positionalParameters());
        arguments("OPTIONS", CommandModel.options(command));
        subcommands(command);
        String footer = CommandModel.text(command.usageMessage().footer()).strip();
        if (!footer.isEmpty()) {
            line(".SH NOTES");
            paragraphs(footer);
        }
        related(command);
        return page.toString();
    }

    private void arguments(String heading, List<? extends ArgSpec> arguments) {
        if (!arguments.isEmpty()) {
            line(".SH " + heading);
        }
        for (ArgSpec argument : arguments) {
            String label = "\\fI" + escape(argument.paramLabel()) + "\\fR";
            if (argument instanceof OptionSpec option) {
                String names = bold(String.join(", ", option.names()));
                label = option.arity().max() == 0 ? names : names + "=" + label;
            }
            item(label, argument.description());
        }
    }

    private void subcommands(CommandSpec command) {
        List<CommandSpec> subcommands = CommandModel.subcommands(command);
        if (!subcommands.isEmpty()) {
            line(".SH COMMANDS");
        }
        for (CommandSpec subcommand : subcommands) {
            item(bold(subcommand.name()), CommandModel.summary(subcommand) + ".");
        }
    }

    private void related(CommandSpec command) {
        List<CommandSpec> related = new ArrayList<>(CommandModel.subcommands(command));
        for (CommandSpec parent = command.parent(); parent != null; parent = parent.parent()) {
            related.add(0, parent);
        }
        line(".SH SEE ALSO");
        line(related.stream().map(other -> bold(name(other)) + "(1)").collect(Collectors.joining(",\n")));
    }

    private void item(String label, String... lines) {
        line(".TP\n" + label);
        line(Stream.of(lines).map(ManPage::escape).collect(Collectors.joining("\n.br\n")));
    }

    /** An indented line is an example or a row of a table, and starts a line of its own. */
    private void paragraphs(String text) {
        for (String line : text.lines().toList()) {
            if (line.isBlank()) {
                line(".PP");
            } else if (line.startsWith(" ")) {
                line(".RS 2\n" + escape(line.strip()) + "\n.RE");
            } else {
                line(escape(line));
            }
        }
    }

    private void line(String roff) {
        page.append(roff).append('\n');
    }

    private static String bold(String text) {
        return "\\fB" + escape(text) + "\\fR";
    }

    /** Escapes a text as one line of ASCII that roff shows verbatim, so that it can be copied into a shell. */
    static String escape(String text) {
        String escaped = text.codePoints().mapToObj(ManPage::escape).collect(Collectors.joining());
        return escaped.isEmpty() || escaped.startsWith(".") ? "\\&" + escaped : escaped;
    }

    private static String escape(int letter) {
        return switch (letter) {
            case '\\' -> "\\e";
            case '-' -> "\\-";
            case '\'' -> "\\(aq";
            case '"' -> "\\(dq";
            case '`' -> "\\(ga";
            case '^' -> "\\(ha";
            case '~' -> "\\(ti";
            case '\n' -> " ";
            default -> letter < 128 ? Character.toString(letter) : String.format(Locale.ROOT, "\\[u%04X]", letter);
        };
    }
}
