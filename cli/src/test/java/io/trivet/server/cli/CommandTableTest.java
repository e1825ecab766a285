package io.trivet.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** The section "All commands" of docs/command-line.md. */
class CommandTableTest {
    private static final Path PAGE = Path.of("..", "docs", "command-line.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| \\[`([a-z -]+)`]");

    @Test
    void when_aCommandIsNotHidden_then_theTableHasOneRowForIt_andNoOthers() throws IOException {
        List<String> rows = ROW.matcher(Files.readString(PAGE))
                .results()
                .map(row -> "trivet-" + row.group(1).replace(' ', '-'))
                .sorted()
                .toList();

        assertEquals(commands(Main.allCommands().getCommandSpec()).sorted().toList(), rows);
    }

    /** Returns names such as {@code trivet-member-add}, without those of groups, such as {@code trivet-member}. */
    private static Stream<String> commands(CommandSpec command) {
        List<CommandSpec> subcommands = CompletionCommand.subcommands(command);
        return subcommands.isEmpty()
                ? Stream.of(command.qualifiedName("-"))
                : subcommands.stream().flatMap(CommandTableTest::commands);
    }
}
