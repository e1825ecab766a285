package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles and runs the examples of docs/java.md, each section's together: what they print is what stands there. */
class JavaManualTest {
    private static final Pattern BLOCK =
            Pattern.compile("^```(java|text)\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

    /** The example's System prints for the test alone, as others run beside it. */
    private static final String PROGRAM = """
            import io.trivet.client.*;
            import io.trivet.client.admin.*;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.*;

            public class Example {
                static class System {
                    static java.io.PrintStream out;
                }

                public static void run(TrivetClient client, java.io.PrintStream out) throws Exception {
                    System.out = out;
                    %s
                }
            }
            """;

    private static final String ROOT_TOKEN = "root-token-of-the-manual";

    @TempDir
    private static Path folder;

    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new TestNode(folder.resolve("node"), "auth.root_token=" + ROOT_TOKEN);
        node.awaitReady();
        try (TrivetClient client = client()) {
            Poll.until(() -> client.status().level() == Level.NEWEST);
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static TrivetClient client() {
        return TrivetClient.builder("http://127.0.0.1:" + node.port())
                .token(ROOT_TOKEN)
                .build();
    }

    /** But for the first, which has a whole program: LibrariesIT runs that. */
    static Stream<String> sections() throws IOException {
        List<String> sections = Stream.of(
                        Files.readString(Path.of("..", "docs", "java.md")).split("(?m)^## ", -1))
                .filter(section -> section.contains("```java\n") && !section.startsWith("Install"))
                .toList();
        assertEquals(12, sections.size());
        return sections.stream();
    }

    @ParameterizedTest
    @MethodSource("sections")
    void when_anExampleIsPasted_then_itDoesWhatThePageSays(String section, @TempDir Path classes) throws Exception {
        compile(PROGRAM.formatted(blocks(section, "java")), classes);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (URLClassLoader loader = new URLClassLoader(
                        new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
                TrivetClient client = client()) {
            loader.loadClass("Example")
                    .getMethod("run", TrivetClient.class, PrintStream.class)
                    .invoke(null, client, new PrintStream(output, true, StandardCharsets.UTF_8));
        }
        assertEquals(
                blocks(section, "text").strip(),
                output.toString(StandardCharsets.UTF_8).strip());
    }

    private static void compile(String program, Path classes) throws IOException {
        Path file = Files.writeString(classes.resolve("Example.java"), program);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            String path = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
            List<String> options = List.of("-proc:none", "-cp", path, "-d", classes.toString());
            assertTrue(
                    compiler.getTask(errors, files, null, options, null, files.getJavaFileObjects(file))
                            .call(),
                    () -> errors + program);
        }
    }

    private static String blocks(String section, String language) {
        return BLOCK.matcher(section)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map((MatchResult block) -> block.group(2))
                .collect(Collectors.joining());
    }
}
