package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.LongValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is special about values that are stored apart. That reads find them is {@link StoreModelTest}'s. */
class LongValuesTest {
    private static final String LONG = "v".repeat(LongValues.MIN_BYTES);

    @TempDir
    Path folder;

    @AutoClose
    private Store store;

    private long index;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
    }

    private Outcome apply(Command command) {
        return TestLog.apply(store, List.of(TestLog.entry(++index, command))).get(0);
    }

    private Map<Family, Map<String, String>> rows() {
        return Rows.of(store, folder.resolve("checkpoint" + index));
    }

    @Test
    void when_aLongValueIsSuperseded_then_bytesAreGolden() {
        apply(new Command.RaiseLevel(Level.STAMPS - 1));
        apply(put("k", LONG));
        String type = "0000000a" + Rows.hex(key("text/plain"));
        String row = "0101" + "22" + "0000000000000002".repeat(2) + "0000000000000001" + "00000000000003ea" + type
                + "00000400";
        assertEquals(Map.of("6b", row), rows().get(Family.LATEST));
        apply(put("k", "short"));
        Map<Family, Map<String, String>> rows = rows();
        assertEquals(Map.of("000000000000000200000000", "76".repeat(1_024)), rows.get(Family.VALUES));
        assertEquals(
                "0201" + "000000016b" + "00000035" + row,
                rows.get(Family.CHANGES).get("000000000000000300000000"));
        assertEquals(
                Map.of("0000" + "8000000000000003" + "00000000", "000000000000000200000000" + "00000400"),
                rows.get(Family.HISTORY));
    }

    @Test
    void when_theLevelIsOlder_then_valuesStayInTheirRows() {
        apply(new Command.RaiseLevel(Level.LONG_VALUES - 1));
        apply(put("old", LONG));
        assertEquals(Map.of(), rows().get(Family.VALUES));
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("new", LONG));
        assertEquals(1, rows().get(Family.VALUES).size());
        assertArrayEquals(key(LONG), store.read(key("old")).record().value());
    }

    /** The values are taken away, so whatever reads one fails. */
    @Test
    void when_onlyKeysAndRevisionsAreWanted_then_noValueIsRead() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        List.of("a/1", "a/2", "b").forEach(name -> apply(put(name, LONG)));
        long earlier = store.revision();
        apply(put("a/1", LONG));
        apply(new Command.Delete(key("b"), Condition.ALWAYS));
        removeValues();
        for (long revision : List.of(0L, earlier)) {
            int keys = revision == 0 ? 2 : 3;
            assertEquals(keys, list(revision, Detail.COUNT, Folding.NONE).count());
            assertEquals(
                    keys, list(revision, Detail.WITHOUT_VALUE, Folding.NONE).count());
            assertEquals(
                    keys - 1,
                    list(revision, Detail.WITHOUT_VALUE, new Folding(0, key("/")))
                            .count());
            assertThrows(StoreException.class, () -> list(revision, Detail.RECORD, Folding.NONE));
        }
        RangeFilter keysOnly =
                new RangeFilter(0, RangeFilter.Order.NONE, RangeFilter.Target.MOD, 0, 0, 0, 0, true, false);
        Outcome outcome = apply(new Command.Transaction(
                List.of(new Comparison.NumberIs(
                        KeyRange.ofPrefix(key("a")), Comparison.Field.MOD_REVISION, Comparison.Relation.GREATER, 1)),
                List.of(
                        new Operation.Select(KeyRange.ALL, 0, keysOnly),
                        new Operation.Select(KeyRange.ALL, earlier, keysOnly),
                        new Operation.ListRange(KeyRange.ALL, 10, false, false),
                        new Operation.DeleteRange(KeyRange.ALL, 0)),
                List.of()));
        assertTrue(((Outcome.Transacted) outcome).succeeded());
        assertEquals(0, store.keys());
    }

    @Test
    void when_aValueWasWrittenOrRead_then_itIsCached() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("k", LONG));
        store.flush();
        assertArrayEquals(key(LONG), store.tryRead(key("k"), false).record().value());
        store.close();
        open();
        list(0, Detail.RECORD, Folding.NONE);
        assertEquals(1, store.valueCacheMisses());
        assertEquals(1, store.valueCacheHits());
    }

    @Test
    void when_theStoreIsChecked_then_onlyClientsCountAsReads() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("k", LONG));
        store.flush();
        long before = store.reads();
        try (ContentDigest digest = store.beginDigest()) {
            digest.advance(1 << 20);
        }
        store.files().forEach(store::scrub);
        assertEquals(before, store.reads());
        store.read(key("k"));
        store.tryRead(key("k"), false);
        store.readAt(key("k"), 2);
        store.view(StoreView::digest);
        assertEquals(before + 4, store.reads());
    }

    @Test
    void when_anotherStoreIsInstalled_then_noCachedValueStays() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("k", LONG));
        String other = "w".repeat(LONG.length());
        try (Store source = Store.open(folder.resolve("source"), "test", Rows.SMALL)) {
            source.apply(
                    List.of(TestLog.entry(1, new Command.RaiseLevel(Level.NEWEST)), TestLog.entry(2, put("k", other))));
            source.checkpoint(folder.resolve("checkpoint"));
        }
        store.replaceWith(folder.resolve("checkpoint"));
        assertArrayEquals(key(other), store.read(key("k")).record().value());
    }

    @Test
    void when_aValueIsLost_then_noReadTakesItForEmptyOrAbsent() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("k", LONG));
        removeValues();
        assertEquals(
                "the store has lost the value of revision 2",
                assertThrows(StoreException.class, () -> store.read(key("k"))).getMessage());
        assertThrows(StoreException.class, () -> store.readAt(key("k"), 2));
        assertNull(store.tryRead(key("k"), true));
    }

    /** Each write deletes the value that a reader may just have found the row of. */
    @Test
    @Tag("gate")
    void when_valuesAreCompactedAtOnce_then_readersStillFindOne() throws Exception {
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("k", LONG));
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 500; i++) {
                apply(put("k", LONG));
                apply(new Command.Compact(store.revision()));
            }
        });
        while (!writes.isDone()) {
            Read read = store.read(key("k"));
            assertEquals(LONG.length(), read.record().value().length);
            if (store.readAt(key("k"), read.revision()) instanceof PastRead.At past) {
                assertEquals(LONG.length(), past.read().record().value().length);
            }
        }
        writes.get();
    }

    @Test
    void when_longValuesAreSuperseded_then_theyCountAsThePast_untilATakeoverForgetsThem() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        apply(put("k", "v".repeat(300_000)));
        assertFalse(store.isHistoryLargerThan(200_000));
        apply(put("k", LONG));
        store.flush();
        assertTrue(store.isHistoryLargerThan(200_000));
        apply(new Command.TakeOver(10, Membership.NONE));
        assertFalse(store.isHistoryLargerThan(200_000));
        assertEquals(1, rows().get(Family.VALUES).size());
        assertEquals(1, store.view(StoreView::audit).keys());
    }

    @Test
    void when_manyEntriesDeleteLongValues_then_listenersGetFewAtATime() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        List<Entry> deletions = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            apply(put("k" + i, "v".repeat(1 << 20)));
            deletions.add(TestLog.entry(100 + i, new Command.Delete(key("k" + i), Condition.ALWAYS)));
        }
        List<Integer> sizes = new ArrayList<>();
        store.listen(new ChangeListener() {
            @Override
            public void changed(List<KeyChange> changes) {
                changes.forEach(
                        change -> assertEquals(1 << 20, change.previous().value().length));
                sizes.add(changes.size());
            }

            @Override
            public void replaced() {}
        });
        store.apply(deletions);
        assertEquals(List.of(8, 8, 4), sizes);
    }

    private ListResult.Page list(long revision, Detail detail, Folding folding) {
        ListRequest request = new ListRequest(KeyRange.ALL, revision, false, detail, folding, 10, 1 << 20);
        try (HeldView held = store.hold()) {
            held.list(request);
        }
        return (ListResult.Page) store.view(view -> view.list(request));
    }

    private void removeValues() {
        store.close();
        try (Database database = Database.open(folder.resolve("store"), Rows.SMALL);
                Database.Batch batch = database.batch()) {
            batch.clear(Family.VALUES);
            database.write(batch);
            database.flush();
        }
        open();
    }
}
