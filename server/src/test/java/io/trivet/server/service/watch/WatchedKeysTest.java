package io.trivet.server.service.watch;

import static io.trivet.testing.Utf8.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class WatchedKeysTest {
    private static Set<KeyBytes> keys(String... keys) {
        return Arrays.stream(keys)
                .map(key -> new KeyBytes(key.getBytes(StandardCharsets.US_ASCII)))
                .collect(Collectors.toSet());
    }

    private static List<String> ranges(WatchedKeys keys) {
        return keys.ranges().stream()
                .map(range -> text(range.start()) + ".." + (range.end() == null ? "" : text(range.end())))
                .toList();
    }

    @Test
    void when_keysAndPrefixesOverlap_then_theirRangesDoNot() {
        assertEquals(
                List.of("a..c", "k..k\0", "x..y"),
                ranges(new WatchedKeys(keys("k", "ab", "x"), keys("a", "b", "ab", "x"), null)));
        assertEquals(List.of(".."), ranges(new WatchedKeys(keys("k"), keys("", "b"), null)));
        assertEquals(List.of(".."), ranges(new WatchedKeys(keys(), keys(), KeyRange.ALL)));
    }
}
