package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The tools of an operator, run as processes. */
public final class Backups {

    private static final ObjectMapper JSON = new ObjectMapper();

    private Backups() {}

    /** Where a test keeps a backup of the given name; deletes an old one. */
    static Path file(String name) {
        Path file = Path.of("target", "it", name + ".backup").toAbsolutePath();
        Unchecked.run(() -> Files.createDirectories(file.getParent()));
        Unchecked.run(() -> Files.deleteIfExists(file));
        return file;
    }

    /** {@code bin/snapshot save} from a running node. It says nothing on standard error, or cron would send a mail. */
    static void save(String endpoint, Path file) {
        Tool saved =
                Tool.of("bin/snapshot", "save", file, "--endpoint", endpoint).checked();
        assertEquals("", saved.messages());
    }

    /** {@code bin/snapshot verify --json}: what the backup is, once all of it was checked. */
    static JsonNode verify(Path file) {
        Tool verify = Tool.of("bin/snapshot", "verify", "--json", file);
        return Unchecked.get(() -> JSON.readTree(verify.checked().output()));
    }

    /** {@code bin/restore}; the node must not run. */
    public static Tool restore(Path file, Path config, String... options) {
        return Tool.of(Stream.concat(Stream.of("bin/restore", file, "--config", config), Stream.of(options))
                .toArray());
    }
}
