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
import org.junit.jupiter.api.Test;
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
        int code = run(blocks(section, "sh"), node, output);
        assertEquals(blocks(section, "text").strip(), read(output).strip());
        assertEquals(0, code);
    }

    @Test
    void when_theFencedWriteFails_then_theJobFails(@TempDir Path home) throws Exception {
        try (TestNode own = TestNode.ready(home.resolve("node"))) {
            assertEquals(1, runFailing("A lock around a job", "Kv-Lock", own, home));
        }
    }

    @Test
    void when_aCandidateDoesNotGetTheLock_then_itAsksAgain(@TempDir Path home) throws Exception {
        try (TestNode own = TestNode.ready(home.resolve("node"))) {
            assertEquals(0, runFailing("Leader election", "/v1/locks/", own, home));
            assertEquals("10.0.0.7:80", read(home.resolve("output")));
        }
    }

    @Test
    void when_aServerGetsNoLease_then_itRegistersNothing(@TempDir Path home) throws Exception {
        try (TestNode own = TestNode.ready(home.resolve("node"))) {
            assertEquals(1, runFailing("Service discovery", "/v1/leases", own, home));
            assertEquals(404, own.status("GET", "/v1/kv/services/web/a", null));
        }
    }

    @Test
    void when_aWorkerCannotReadItsJob_then_theJobStays(@TempDir Path home) throws Exception {
        try (TestNode own = TestNode.ready(home.resolve("node"))) {
            runFailing("A work queue", "/v1/kv/mails/0", own, home);
            String jobs = own.send("GET", "/v1/kv?prefix=mails/", null).body();
            assertTrue(jobs.contains("to ann") && !jobs.contains("to bob"), jobs);
        }
    }

    /** Runs a recipe in which the first curl with these words in its arguments cannot connect. */
    private static int runFailing(String title, String words, TestNode node, Path home) throws Exception {
        String curl = "curl() { [[ $* = *'%s'* ]] && mkdir failed 2> /dev/null && return 7; command curl \"$@\"; }\n"
                .replace("%s", words);
        String section =
                sections().filter(text -> text.startsWith(title)).findFirst().orElseThrow();
        return run(curl + blocks(section, "sh"), node, home.resolve("output"));
    }

    /** Runs a script in the directory of its output, and returns its exit code. */
    private static int run(String script, TestNode node, Path output) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", script)
                .directory(output.getParent().toFile())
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
        return process.exitValue();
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
