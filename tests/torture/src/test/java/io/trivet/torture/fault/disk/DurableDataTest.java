package io.trivet.torture.fault.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.JavaProgram;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableDataTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Map<String, String> LEFT = Map.of(
            "replaced", "as it was synced",
            "replaced-and-synced", "as it is now",
            "synced", "synced",
            "grown", "head",
            "content-not-synced", "",
            "renamed", "old name",
            "deleted", "back again",
            "removed/file", "back with its folder");

    @TempDir
    private Path parent;

    private Path data;

    @BeforeEach
    void makeFolder() throws IOException {
        assumeTrue(DurableData.missing().isEmpty(), () -> DurableData.missing().orElse(""));
        data = Files.createDirectory(parent.toRealPath().resolve("data"));
    }

    @Test
    void when_powerIsLost_then_exactlyWhatWasSyncedIsLeft() throws IOException {
        run(PowerVictim.class.getName());
        DurableData.losePower(data);
        assertEquals(LEFT, content());
        assertEquals(true, Files.isDirectory(data.resolve("sub")), "a folder whose name was synced is left, empty");
    }

    @Test
    void when_itStartsAgain_then_whatWasLeftIsDurable() throws IOException {
        run(PowerVictim.class.getName());
        DurableData.losePower(data);
        run("-version");
        DurableData.losePower(data);
        assertEquals(LEFT, content());
    }

    /** The first sync of these files has not returned, so nothing of them is durable. */
    @Test
    void when_theProcessWasKilledAsItNotedSizes_then_theFilesAreEmpty() throws IOException {
        run(PowerVictim.class.getName());
        try (Stream<Path> sizes = Files.list(parent.toRealPath().resolve("data.durable/sizes"))) {
            for (Path size : sizes.toList()) {
                Files.writeString(size, "");
            }
        }
        DurableData.losePower(data);
        assertEquals(LEFT.keySet(), content().keySet());
        assertEquals(Set.of(""), Set.copyOf(content().values()));
    }

    private void run(String what) {
        DurableData durable = new DurableData();
        Map<String, String> environment = new HashMap<>(durable.environment(data));
        environment.put("LD_PRELOAD", durable.library().toString());
        Tool.run(LIMIT, environment, JavaProgram.command(List.of(), what, List.of(data.toString())))
                .checked();
    }

    private Map<String, String> content() throws IOException {
        Map<String, String> found = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(data)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                found.put(data.relativize(file).toString(), Files.readString(file));
            }
        }
        return found;
    }
}
