package io.trivet.statemachine.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.TestLog;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.usage.Usage.Size;
import io.trivet.testing.Rounds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares scans with a list of all records that were ever written. A character of a key stands for a byte. */
class UsageScanTest {
    private static final String LETTERS = "ab//\0\u00ff";

    private record Superseded(String key, long bytes, long revision) {}

    @TempDir
    private Path folder;

    private final long seed = Long.getLong("trivet.seed", new Random().nextInt(1_000_000_000));
    private final Random random = new Random(seed);
    private final Map<String, Long> current = new HashMap<>();
    private final List<Superseded> history = new ArrayList<>();

    @AutoClose
    private Store store;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
    }

    @Test
    void when_storeChangesDuringScans_then_eachIsExactAtItsRevision() {
        for (int round = 0; round < Rounds.count(100); round++) {
            if (round == 5) { // long values stay in their rows until then
                apply(new Command.RaiseLevel(Level.NEWEST));
            }
            for (int i = 0; i < 20; i++) {
                change();
            }
            List<KeyRange> readable = random.nextBoolean()
                    ? List.of(KeyRange.ALL)
                    : List.of(
                            KeyRange.ofPrefix(bytes(text(1, 2))),
                            KeyRange.ofKey(bytes(text(1, 2))),
                            new KeyRange(bytes(text(1, 2)), bytes(text(1, 2))));
            UsageQuery query = new UsageQuery(
                    bytes(random.nextBoolean() ? "" : text(1, 2)), readable, random.nextInt(4), 1 + random.nextInt(12));
            String expected = model(query);
            int[] steps = {0};
            try (HeldView view = store.hold()) {
                UsageScan scan = new UsageScan(query, 100 << random.nextInt(10), 50 << random.nextInt(12));
                Usage usage = view.usage(scan, () -> {
                    if (steps[0]++ < 5) {
                        change();
                    }
                });
                assertEquals(expected, describe(usage), "seed " + seed + ", round " + round);
            }
        }
    }

    @Test
    void when_sumsExceedTheirBudget_then_onlyTheLowestKeysAreKept() {
        SortedSums sums = new SortedSums(10_000);
        for (int i = 0; i < 20_000; i++) {
            sums.add(bytes(String.valueOf(10_000 + i * 7 % 10_000)), 1L << 40);
        }
        sums.flush();
        int next = 10_000;
        for (byte[] key = sums.firstKey(); key != null; key = sums.firstKey()) {
            assertEquals(String.valueOf(next++), text(key));
            assertEquals(2L << 40, sums.take(key));
        }
        assertEquals(String.valueOf(next), text(sums.end()));
        assertTrue(next > 10_100 && next < 11_000, "" + next);
    }

    @Test
    void when_storeIsReplacedDuringAScan_then_itHasNoResult() {
        change();
        Path checkpoint = folder.resolve("checkpoint");
        store.checkpoint(checkpoint);
        CheckpointManifest.write(checkpoint, "0.1.0", Instant.EPOCH);
        try (HeldView view = store.hold()) {
            UsageScan scan = new UsageScan(new UsageQuery(new byte[0], List.of(KeyRange.ALL), 1, 1), 32 << 20);
            assertNull(view.usage(scan, () -> store.replaceWith(checkpoint)));
        }
    }

    private void change() {
        int kind = random.nextInt(150);
        if (kind == 0) {
            long revision = Math.max(store.compactedRevision(), store.revision() - random.nextInt(200));
            apply(new Command.Compact(revision));
            history.removeIf(old -> old.revision() <= revision);
            return;
        }
        String key = text(1, 4);
        byte[] value = new byte[random.nextInt(10) == 0 ? 1000 + random.nextInt(50) : random.nextInt(3)];
        boolean deletes = kind < 50;
        apply(
                deletes
                        ? new Command.Delete(bytes(key), Condition.ALWAYS)
                        : new Command.Put(bytes(key), value, "text/plain", Condition.ALWAYS));
        Long old = deletes ? current.remove(key) : current.put(key, (long) key.length() + value.length);
        if (old != null) {
            history.add(new Superseded(key, old, store.revision()));
        }
    }

    private void apply(Command command) {
        store.apply(List.of(TestLog.entry(store.appliedIndex() + 1, command)));
    }

    private String model(UsageQuery query) {
        Map<String, Size> keys = new TreeMap<>();
        current.forEach((key, bytes) -> keys.put(key, new Size(1, bytes, 0)));
        history.forEach(old -> keys.merge(old.key(), new Size(0, 0, old.bytes()), Size::plus));
        String top = text(query.prefix());
        keys.keySet()
                .removeIf(key -> !key.startsWith(top)
                        || query.readable().stream().noneMatch(range -> range.contains(bytes(key))));
        Map<String, Size> prefixes = new TreeMap<>();
        keys.forEach((key, size) -> {
            int slash = key.indexOf('/', Math.max(1, top.length()));
            for (int level = 0; level < query.depth() && slash >= 0; level++, slash = key.indexOf('/', slash + 1)) {
                prefixes.merge(key.substring(0, slash + 1), size, Size::plus);
            }
        });
        long historyRevision = history.stream()
                .filter(old -> keys.containsKey(old.key()))
                .mapToLong(Superseded::revision)
                .max()
                .orElse(0);
        Size all = keys.values().stream().reduce(Size.ZERO, Size::plus);
        return List.of(store.revision(), historyRevision, all, largest(prefixes, query.limit()), largest(keys, 10))
                .toString();
    }

    private static List<Map.Entry<String, Size>> largest(Map<String, Size> sorted, int most) {
        return sorted.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().total()))
                .limit(most)
                .toList();
    }

    private static String describe(Usage usage) {
        Map<String, Size> prefixes = new TreeMap<>();
        flatten(usage.all(), prefixes);
        List<Map.Entry<String, Size>> records = usage.records().stream()
                .map(key -> Map.entry(text(key.key()), key.size()))
                .toList();
        return List.of(usage.revision(), usage.historyRevision(), usage.all().size(), largest(prefixes, 1000), records)
                .toString();
    }

    private static void flatten(Usage.Prefix parent, Map<String, Size> into) {
        Size sum = parent.rest();
        long before = Long.MAX_VALUE;
        for (Usage.Prefix below : parent.prefixes()) {
            byte[] name = below.prefix();
            int slash = text(name).indexOf('/', Math.max(1, parent.prefix().length));
            assertTrue(Arrays.mismatch(parent.prefix(), name) == parent.prefix().length && slash == name.length - 1);
            assertTrue(below.size().total() <= before);
            before = below.size().total();
            sum = sum.plus(below.size());
            assertNull(into.put(text(name), below.size()));
            flatten(below, into);
        }
        assertEquals(parent.size(), sum);
    }

    private String text(int shortest, int longest) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(shortest, longest + 1), 0, LETTERS.length())
                .forEach(letter -> text.append(LETTERS.charAt(letter)));
        return text.toString();
    }

    private static String text(byte[] key) {
        return new String(key, StandardCharsets.ISO_8859_1);
    }

    private static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.ISO_8859_1);
    }
}
