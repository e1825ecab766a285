package io.trivet.statemachine.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts that use what earlier counts found are the same as counts of the keys. */
class RangeCountsTest {
    private static final int KEYS = 24 * RangeCounts.SPAN_KEYS;
    private static final int ROUNDS = 300;

    @AutoClose
    private Store store;

    private long index;
    private final BitSet present = new BitSet();

    @BeforeEach
    void fill(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(8 << 20, 1 << 20, 8 << 20));
        apply(new Command.RaiseLevel(Level.NEWEST));
        // With room between the keys, so that spans can grow.
        for (int from = 0; from < 8 * KEYS; from += 8_000) {
            put(IntStream.range(0, 1_000).map(i -> 8 * i), from);
        }
    }

    @Test
    void when_rangeWasCounted_then_nextCountReadsFewKeys() {
        assertNotNull(firstPage().rest(), "the first count reads more keys than a page may");
        assertEquals(KEYS, count(this::list, 0, 8 * KEYS));

        put(IntStream.of(1, 9_001, 9_002), 0);
        delete(16, 17);

        assertNull(firstPage().rest());
        assertEquals(KEYS + 2, firstPage().count());
    }

    @Test
    void when_aQuarterHasChanged_then_aCountOfThePastReadsFewKeys() {
        long earlier = store.revision();
        for (int from = 0; from < 8 * KEYS; from += 32_000) {
            put(IntStream.range(0, 1_000).map(i -> 32 * i + i % 2), from);
        }
        delete(16, 800);
        assertEquals(KEYS, count(at(earlier, this::list), 0, 8 * KEYS));

        ListResult.Page page = (ListResult.Page) at(earlier, this::list).apply(counting(KeyRange.ALL));
        assertNull(page.rest());
        assertEquals(KEYS, page.count());
    }

    /** More creations than one count reads, or than are remembered. */
    @Test
    @Tag("gate")
    void when_veryManyKeysWereCreated_then_countsOfThePastAreRight() {
        Map<Long, Integer> counts = new TreeMap<>(Map.of(store.revision(), KEYS));
        for (int round = 1; round <= 6; round++) {
            for (int from = 0; from < 8 * KEYS; from += 8_000) {
                int offset = from + round;
                transact(IntStream.range(0, 1_000)
                        .mapToObj(i -> putOperation(offset + 8 * i))
                        .toArray(Operation[]::new));
            }
            counts.put(store.revision(), (round + 1) * KEYS);
            counts.forEach((revision, keys) -> assertEquals((long) keys, count(at(revision, this::list), 0, 8 * KEYS)));
        }
    }

    @Test
    void when_changesSinceAreCompacted_then_keysAreCountedAgain() {
        count(this::list, 0, 8 * KEYS);

        delete(9_000, 9_080);
        put(IntStream.of(1), 0);
        apply(new Command.Compact(store.revision()));

        assertEquals(KEYS - 9, count(this::list, 0, 8 * KEYS));
    }

    @Test
    @Tag("gate")
    void when_keysComeAndGo_then_eachViewCountsItsOwn() {
        long seed = Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
        Random random = new Random(seed);
        TreeMap<Long, BitSet> past = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            BitSet before = (BitSet) present.clone();
            past.put(store.revision(), before);
            try (HeldView earlier = store.hold()) {
                change(random);
                int from = random.nextInt(8 * KEYS);
                int to = random.nextBoolean() ? 9 * KEYS : random.nextInt(from, 8 * KEYS);
                assertEquals(present.get(from, to).cardinality(), count(this::list, from, to), "seed " + seed);
                past.headMap(store.compactedRevision()).clear();
                if (!past.isEmpty()) {
                    Map.Entry<Long, BitSet> then =
                            past.ceilingEntry(random.nextLong(past.firstKey(), past.lastKey() + 1));
                    assertEquals(
                            then.getValue().get(from, to).cardinality(),
                            count(at(then.getKey(), round % 10 == 5 ? earlier::list : this::list), from, to),
                            "seed " + seed);
                }
                if (round % 10 == 0) {
                    assertEquals(before.get(from, to).cardinality(), count(earlier::list, from, to), "seed " + seed);
                }
            }
        }
    }

    private void change(Random random) {
        int at = random.nextInt(8 * KEYS);
        switch (random.nextInt(40)) {
            case 0 ->
                IntStream.range(0, 5).forEach(part -> {
                    put(IntStream.range(0, 1_000), at + 1_000 * part); // spans grow until they are split
                    count(this::list, 0, 9 * KEYS);
                });
            case 1 -> delete(at, at + 7_000);
            case 2 -> apply(new Command.Compact(store.revision()));
            default -> {
                put(random.ints(5, 0, 8 * KEYS), 0);
                delete(at, at + random.nextInt(1, 50));
                recreate(random.nextInt(8 * KEYS));
            }
        }
    }

    private void put(IntStream numbers, int offset) {
        apply(numbers.mapToObj(number -> {
                    present.set(offset + number);
                    return new Command.Put(key(offset + number), new byte[0], "", Condition.ALWAYS);
                })
                .toArray(Command[]::new));
    }

    private void delete(int from, int to) {
        present.clear(from, to);
        transact(new Operation.DeleteRange(new KeyRange(key(from), key(to)), 0, false));
    }

    /** In one revision a key is deleted and created, and the next one created and deleted. */
    private void recreate(int number) {
        present.set(number);
        present.clear(number + 1);
        transact(
                new Operation.Delete(key(number), false),
                putOperation(number),
                putOperation(number + 1),
                new Operation.Delete(key(number + 1), false));
    }

    private static Operation putOperation(int number) {
        return new Operation.Put(key(number), new byte[0], "", Lifetime.FOREVER);
    }

    private void transact(Operation... operations) {
        apply(new Command.Transaction(List.of(), List.of(operations), List.of()));
    }

    private void apply(Command... commands) {
        byte[] entry = ProposalCodec.encode(
                new Proposal(1, Stream.of(commands).map(Write::new).toList()));
        store.apply(List.of(new Entry(++index, 1, ByteBuffer.wrap(entry))));
    }

    private ListResult list(ListRequest request) {
        return store.view(view -> view.list(request));
    }

    private static Function<ListRequest, ListResult> at(long revision, Function<ListRequest, ListResult> view) {
        return request ->
                view.apply(new ListRequest(request.range(), revision, false, Detail.COUNT, Folding.NONE, 1, 1));
    }

    private ListResult.Page firstPage() {
        return (ListResult.Page) list(counting(KeyRange.ALL));
    }

    private static long count(Function<ListRequest, ListResult> view, int from, int to) {
        long count = 0;
        for (KeyRange rest = new KeyRange(key(from), key(to)); rest != null; ) {
            ListResult.Page page = (ListResult.Page) view.apply(counting(rest));
            count += page.count();
            rest = page.rest();
        }
        return count;
    }

    private static ListRequest counting(KeyRange range) {
        return new ListRequest(range, 0, false, Detail.COUNT, Folding.NONE, 1, 1);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
