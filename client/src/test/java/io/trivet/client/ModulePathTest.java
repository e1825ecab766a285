package io.trivet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A module that requires only the client compiles and runs, with only Jackson beside it. */
@Tag("gate:api")
class ModulePathTest {
    private static final String PROGRAM = """
            package shop;

            import io.trivet.client.*;

            public class Main {
                public static void main(String[] nodes) {
                    try (TrivetClient client = TrivetClient.builder(nodes).build()) {
                        io.trivet.client.admin.ClusterStatus status = client.status();
                        System.out.println(status.leader());
                    }
                    // as in a test's mocks
                    System.out.println(new TrivetException("full", 507, "no_space").code());
                    System.out.println(new ConditionFailedException("changed", 7).modRevision());
                    System.out.println(new LockLostException("lost").code());
                    System.out.println(new OutcomeUnknownException("unknown").detail());
                }
            }
            """;

    @Test
    void when_aModuleUsesTheClient_then_itRuns(@TempDir Path directory) throws Exception {
        List<String> modules = new ArrayList<>();
        for (Class<?> type : List.of(TrivetClient.class, ObjectMapper.class, JsonFactory.class, JsonProperty.class)) {
            modules.add(Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        String path = String.join(File.pathSeparator, modules);
        Path module =
                Files.writeString(directory.resolve("module-info.java"), "module shop { requires io.trivet.client; }");
        Path main = Files.writeString(directory.resolve("Main.java"), PROGRAM);
        String classes = directory.resolve("classes").toString();
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertEquals(
                0, javac.run(System.out, System.err, "-p", path, "-d", classes, module.toString(), main.toString()));

        try (FakeNode node = new FakeNode(FakeNode.answer(200, "{\"leader\":\"node2\"}"))) {
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            Process program = new ProcessBuilder(
                            java,
                            "-p",
                            path + File.pathSeparator + classes,
                            "-m",
                            "shop/shop.Main",
                            node.uri().toString())
                    .redirectErrorStream(true)
                    .start();
            assertEquals(
                    List.of("node2", "no_space", "7", "lock_lost", "unknown"),
                    new String(program.getInputStream().readAllBytes(), UTF_8)
                            .lines()
                            .toList());
        }
    }
}
