package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual's table of etcd's flags. */
class EtcdFlagsTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `--[^|]*\\|(.*)\\|$");
    private static final Pattern SETTING = Pattern.compile("`([a-z_.]+)`");

    @Test
    void when_theTableNamesASetting_then_itExists() throws IOException {
        List<String> named = new ArrayList<>(ROW.matcher(Files.readString(Path.of("../docs/move-from-etcd.md")))
                .results()
                .flatMap(row -> SETTING.matcher(row.group(1)).results())
                .map(setting -> setting.group(1))
                .toList());
        assertTrue(named.size() > 20, named::toString);
        for (Setting<?> setting : Settings.all()) {
            named.removeIf(setting.path()::equals);
        }
        named.removeAll(List.of("members", "raft", "http")); // the list of members, and the addresses of each
        assertEquals(List.of(), named);
    }
}
