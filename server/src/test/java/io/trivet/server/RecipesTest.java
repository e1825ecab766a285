package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each section of docs/recipes.md as one script: its output is what stands there. */
@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class RecipesTest {
    private static final Pattern BLOCK =
            Pattern.compile("^```(sh|text)\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder.resolve("node"));
    }

    static Stream<String> sections() throws IOException {
        List<String> sections =
                List.of(Files.readString(Path.of("..", "docs", "recipes.md")).split("(?m)^## ", -1));
        assertEquals(7, sections.size());
        return sections.stream().skip(1);
    }

    @ParameterizedTest
    @MethodSource("sections")
    void when_aRecipeIsPasted_then_itDoesWhatThePageSays(String section, @TempDir Path home) throws Exception {
        Path output = home.resolve("output");
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", blocks(section, "sh"))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        bash.environment().put("TRIVET", "http://127.0.0.1:" + node.port());
        Process process = bash.start();
        try {
            assertTrue(process.waitFor(1, TimeUnit.MINUTES), () -> read(output));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        assertEquals(blocks(section, "text").strip(), read(output).strip());
        assertEquals(0, process.exitValue());
    }

    private static String blocks(String section, String language) {
        return BLOCK.matcher(section)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map((MatchResult block) -> block.group(2))
                .collect(Collectors.joining());
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
