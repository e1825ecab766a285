package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The section "All commands" of docs/command-line.md. */
class CommandTableTest {
    private static final Path PAGE = Path.of("..", "docs", "command-line.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| \\[`([a-z -]+)`]");

    @Test
    void when_aCommandIsNotHidden_then_theTableHasOneRowForIt_andNoOthers(@TempDir Path directory) throws IOException {
        List<String> rows = ROW.matcher(Files.readString(PAGE))
                .results()
                .map(row -> "trivet-" + row.group(1).replace(' ', '-'))
                .sorted()
                .toList();

        assertEquals(commands(directory), rows);
    }

    /** Returns the names of the man pages, such as {@code trivet-member-add}, without those of groups, such as {@code trivet-member}. */
    private static List<String> commands(Path directory) throws IOException {
        trivet("man-pages", directory.toString()).succeeds();
        try (Stream<Path> files = Files.list(directory)) {
            List<String> pages = files.map(file -> file.getFileName().toString().replaceFirst("\\.1$", ""))
                    .toList();
            return pages.stream()
                    .filter(page -> pages.stream().noneMatch(other -> other.startsWith(page + "-")))
                    .sorted()
                    .toList();
        }
    }
}
