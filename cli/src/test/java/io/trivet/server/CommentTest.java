package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Comments name the client, the node, the member or the thread. */
class CommentTest {
    private static final Pattern VAGUE = Pattern.compile(
            "(\\s*/?\\*+|.*// ).*\\b(somebody|someone|anybody|anyone|nobody|everybody|whoever)\\b.*",
            Pattern.CASE_INSENSITIVE);

    @Test
    void when_aCommentSpeaksOfSomebody_then_itNamesWhom() throws IOException {
        List<String> vague = new ArrayList<>();
        for (Path source : Sources.matching("(?!tests/support/).*/src/main/java/.*\\.java")) {
            Files.readAllLines(source).stream()
                    .filter(VAGUE.asMatchPredicate())
                    .forEach(line -> vague.add(source.getFileName() + ": " + line.strip()));
        }
        assertEquals(List.of(), vague);
    }
}
