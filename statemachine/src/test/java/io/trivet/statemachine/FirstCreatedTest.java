package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.list.FilteredRecords;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first or last created key of a range is found without a scan, and with exactly a scan's result. */
class FirstCreatedTest {
    private static final KeyRange QUEUE = KeyRange.ofPrefix(key("q/"));
    private static final RangeFilter OLDEST =
            new RangeFilter(1, Order.ASCENDING, Target.CREATE, 0, 0, 0, 0, false, false);
    private static final List<KeyRange> RANGES = List.of(
            QUEUE, QUEUE, QUEUE, QUEUE, KeyRange.ofPrefix(key("r/")), KeyRange.ofPrefix(key("q/1")), KeyRange.ALL);

    private final long seed = TestLog.seed();
    private final Random random = new Random(seed);

    @AutoClose
    private Store store;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = Store.open(directory.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 8 << 20));
        apply(new Command.RaiseLevel(Level.NEWEST));
    }

    @Test
    void when_aTransactionSelects_then_itFindsWhatAScanFinds() {
        for (int round = 0; round < 1_500; round++) {
            List<Operation> operations = changes();
            KeyRange range = range(round);
            RangeFilter filter = filter();
            operations.add(new Operation.Select(range, 0, filter));
            operations.add(new Operation.Select(range, 0, scanning(filter)));

            List<OperationResult> results = ((Outcome.Transacted) apply(transaction(operations))).results();
            Outcome read = store.view(view -> view.read(transaction(List.of(new Operation.Select(range, 0, filter)))));

            String scanned = text(results.getLast());
            assertEquals(scanned, text(results.get(results.size() - 2)), "seed " + seed);
            assertEquals(scanned, text(((Outcome.Transacted) read).results().getFirst()), "seed " + seed);
        }
    }

    @Test
    void when_viewsOvertakeEachOther_then_eachFindsWhatItsScanFinds() {
        List<HeldView> views = new ArrayList<>();
        for (int round = 0; round < 1_500; round++) {
            apply(transaction(changes()));
            if (random.nextInt(20) == 0) {
                apply(new Command.Compact(store.revision() - random.nextInt(2)));
            }
            views.add(store.hold());
            if (views.size() > 5) {
                views.remove(random.nextInt(views.size())).close();
            }
            HeldView view = views.get(random.nextInt(views.size()));
            KeyRange range = range(round);
            RangeFilter filter = filter();

            assertEquals(text(view, range, scanning(filter)), text(view, range, filter), "seed " + seed);
        }
    }

    @Test
    void when_aQueueIsLong_then_aTransactionThatJoinsItScansNothing() {
        fill(1_000, 1);
        apply(transaction(List.of(new Operation.Select(QUEUE, 0, OLDEST), put("q/a", 1))));
        AtomicInteger rows = new AtomicInteger();

        Command join = transaction(List.of(put("q/b", 1), new Operation.Select(QUEUE, 0, OLDEST)));
        store.apply(List.of(entry(store.appliedIndex() + 1, join)), entry -> true, index -> rows.incrementAndGet());

        assertEquals(0, rows.get());
    }

    /** A scan would miss the row that is removed here without a change. */
    @Test
    void when_aQueueWasReadBefore_then_theNextReadTakesOnlyTheChangesSince() {
        fill(1_000, 1);
        assertTrue(oldest().endsWith(" 1000 true"));
        Database database = store.use(OpenStore::database);
        try (Database.Batch batch = database.batch()) {
            batch.delete(Family.LATEST, key("q/500"));
            database.write(batch);
        }

        apply(transaction(List.of(put("q/a", 1), put("q/b", 1))));

        assertTrue(oldest().endsWith(" 1002 true"));
    }

    private String oldest() {
        try (HeldView view = store.hold()) {
            return text(view, QUEUE, OLDEST);
        }
    }

    /** Replicas would differ if a cached order changed which transactions are too large. */
    @Test
    void when_selectionsReachTheReadLimit_then_theSameOneIsRejectedAsWithScans() {
        fill(100, 3_000);
        for (int round = 0; round < 3; round++) {
            List<Operation> changes = List.of(
                    put("q/1", 200_000 >> round), new Operation.Delete(key("q/2" + round)), put("q/a" + round, 90_000));
            List<Outcome> outcomes = new ArrayList<>();
            for (RangeFilter filter : List.of(OLDEST, scanning(OLDEST))) {
                List<Operation> operations = new ArrayList<>(changes);
                operations.addAll(Collections.nCopies(300, new Operation.Select(QUEUE, 0, filter)));
                outcomes.add(apply(transaction(operations)));
            }

            assertTrue(outcomes.getFirst() instanceof Outcome.NotPossible rejected
                    && rejected.reason() == Outcome.Reason.TOO_LARGE);
            assertEquals(outcomes.getLast(), outcomes.getFirst());
            apply(transaction(changes));
        }
    }

    private void fill(int keys, int valueBytes) {
        apply(transaction(IntStream.range(0, keys)
                .mapToObj(i -> put("q/" + i, valueBytes))
                .toList()));
    }

    /** Stays the same for a while, as an overlapping range replaces a cached one. */
    private static KeyRange range(int round) {
        return RANGES.get(round / 25 % RANGES.size());
    }

    private List<Operation> changes() {
        List<Operation> changes = new ArrayList<>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            String name = (random.nextInt(3) == 0 ? "r/" : "q/") + random.nextInt(150);
            int kind = random.nextInt(100);
            if (kind == 0) {
                changes.add(new Operation.DeleteRange(KeyRange.ofPrefix(key(name)), 0));
            } else if (kind < 40) {
                changes.add(new Operation.Delete(key(name)));
            }
            if (kind >= 30) {
                changes.add(put(name, random.nextInt(10) == 0 ? 2_000 : 1));
            }
        }
        return changes;
    }

    private RangeFilter filter() {
        Order order = List.of(Order.values()).get(random.nextInt(3));
        return new RangeFilter(1, order, Target.CREATE, 0, 0, bound(), bound(), random.nextBoolean(), false);
    }

    private long bound() {
        return random.nextBoolean() ? 0 : Math.max(1, store.revision() + 2 - random.nextInt(200));
    }

    /** Adds a bound that every record meets, and that no order serves. */
    private static RangeFilter scanning(RangeFilter filter) {
        return new RangeFilter(
                1,
                filter.order(),
                Target.CREATE,
                1,
                0,
                filter.minCreateRevision(),
                filter.maxCreateRevision(),
                filter.keysOnly(),
                false);
    }

    private static String text(OperationResult result) {
        OperationResult.Selected selected = (OperationResult.Selected) result;
        return selected.items().stream()
                        .map(item -> HexFormat.of().formatHex(item.key()) + " "
                                + item.record().modRevision() + " "
                                + item.record().value().length)
                        .toList()
                + " " + selected.count() + " " + selected.more();
    }

    private static String text(HeldView view, KeyRange range, RangeFilter filter) {
        FilteredRecords filtered = new FilteredRecords(filter);
        filtered.add((ListResult.Page) view.outline(filtered.request(range, 0), filter));
        return filtered.take().stream()
                        .map(found -> HexFormat.of().formatHex(found.key()) + " " + found.valueLength())
                        .toList()
                + " " + filtered.count() + " " + filtered.hasMore();
    }

    private Outcome apply(Command command) {
        return TestLog.apply(store, List.of(entry(store.appliedIndex() + 1, command)))
                .getFirst();
    }

    private static Operation put(String name, int valueBytes) {
        return new Operation.Put(key(name), new byte[valueBytes], "", Lifetime.FOREVER);
    }

    private static Command.Transaction transaction(List<Operation> operations) {
        return new Command.Transaction(List.of(), operations, List.of());
    }
}
