package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Comments name the client, the node, the member or the thread. */
class CommentTest {
    private static final Pattern VAGUE = Pattern.compile(
            "(\\s*/?\\*+|.*// ).*\\b(somebody|someone|anybody|anyone|nobody|everybody|whoever)\\b.*",
            Pattern.CASE_INSENSITIVE);

    @Test
    void when_aCommentSpeaksOfSomebody_then_itNamesWhom() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of(
                "common",
                "statemachine",
                "raft",
                "server",
                "client",
                "cli",
                "tests/torture",
                "tests/simulation",
                "bench")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        assertEquals(
                List.of(), sources.stream().flatMap(CommentTest::vagueLines).toList());
    }

    private static Stream<String> vagueLines(Path source) {
        try {
            return Files.readAllLines(source).stream()
                    .filter(line -> VAGUE.matcher(line).matches())
                    .map(line -> source.getFileName() + ": " + line.strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
