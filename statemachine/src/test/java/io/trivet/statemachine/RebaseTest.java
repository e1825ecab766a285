package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores that become the first state of a new cluster. */
class RebaseTest {
    private static final long BUMP = 1_000;

    @TempDir
    Path folder;

    private final TestLog log = TestLog.of(5, 600);

    private Path checkpoint(String name) {
        Path checkpoint = folder.resolve(name + ".checkpoint");
        try (Store store = Store.open(folder.resolve(name), "old", Rows.SMALL)) {
            store.apply(log.entries);
            store.checkpoint(checkpoint);
        }
        return checkpoint;
    }

    private Model model() {
        Model model = new Model();
        for (Entry entry : log.entries) {
            model.apply(entry.index(), entry.term(), ProposalCodec.decode(entry.data()));
        }
        return model;
    }

    private static final List<String> OF_DATA = Stream.of(
                    "kept", "kept-long", "locks", "time", "lease", "waiter", "client-compacted", "oldest-time")
            .map(name -> Rows.hex(name.getBytes(StandardCharsets.US_ASCII)))
            .toList();

    @Test
    @Tag("gate")
    void when_storeIsRebased_then_recordsStayAndRevisionsGoOnAboveTheBump() {
        Model model = model();
        Path rebased = checkpoint("a");
        RestoredStore.rebase(rebased, "new", BUMP, Rows.SMALL);
        try (Store store = Store.open(rebased, "new", Rows.SMALL)) {
            assertEquals(model.index, store.appliedIndex());
            assertEquals(model.term, store.appliedTerm());
            assertEquals(model.clock, store.wallMillis());
            assertEquals(model.living(), store.keys());
            assertEquals(model.level, store.level());
            assertEquals(model.revision + BUMP, store.revision());
            assertEquals(model.revision + BUMP, store.compactedRevision());
            for (byte[] key : TestLog.KEYS) {
                assertTrue(Model.same(
                        model.read(key, model.revision), store.read(key).record()));
                assertInstanceOf(PastRead.Compacted.class, store.readAt(key, model.revision));
                assertInstanceOf(PastRead.Compacted.class, store.readAt(key, model.revision + BUMP - 1));
                assertInstanceOf(PastRead.At.class, store.readAt(key, model.revision + BUMP));
            }
            assertEquals(
                    new AuditReport(store.revision(), store.revision(), model.living(), 0, 0),
                    store.view(StoreView::audit));
            List<Outcome> outcomes =
                    TestLog.apply(store, List.of(TestLog.entryOfRoot(model.index + 1, put("fresh", "value"))));
            assertEquals(List.of(new Outcome.Written(model.revision + BUMP + 1, true)), outcomes);
            store.apply(TestLog.of(6, 2_000).after(model.index + 1));
            store.view(StoreView::audit);
        }
    }

    @Test
    @Tag("gate")
    void when_equalStoresAreRebased_then_theyStayEqual() throws IOException {
        Path a = checkpoint("a");
        Path b = checkpoint("b");
        RestoredStore.rebase(a, "new", BUMP, Rows.SMALL);
        RestoredStore.rebase(b, "new", BUMP, new StoreOptions(1 << 20, 1 << 20, 32 << 20));
        assertArrayEquals(digest(a, "new"), digest(b, "new"));
    }

    @Test
    @Tag("gate")
    void when_storeIsRebased_then_oldClusterAndItsMembersAreForgotten() {
        Path rebased = checkpoint("a");
        try (Database database = Database.open(rebased, Rows.SMALL);
                Batch batch = database.batch()) {
            batch.put(Family.META, "members".getBytes(StandardCharsets.US_ASCII), Membership.NONE.encode());
            database.write(batch);
            database.flush();
        }
        RestoredStore.rebase(rebased, "new", 0, Rows.SMALL);
        StoreException refusal = assertThrows(StoreException.class, () -> Store.open(rebased, "old", Rows.SMALL));
        assertTrue(refusal.getMessage().contains("belongs to cluster new, not old"), refusal.getMessage());
        try (Database database = Database.open(rebased, Rows.SMALL)) {
            Map<String, String> meta = Rows.of(database).get(Family.META);
            // What writes with an idempotency key did stays, and when what ends: that is in the data. So are quotas and
            // times.
            meta.keySet().removeIf(row -> row.compareTo("13") < 0 || OF_DATA.contains(row));
            assertEquals(3, meta.size(), "rows of meta");
            assertFalse(meta.containsKey(Rows.hex("members".getBytes(StandardCharsets.US_ASCII))));
        }
    }

    @Test
    @Tag("gate")
    void when_rebaseIsRefused_then_storeStaysAsItIs() {
        Path checkpoint = checkpoint("a");
        byte[] before = digest(checkpoint, "old");
        long tooHigh = Long.MAX_VALUE - model().revision;
        assertThrows(IllegalArgumentException.class, () -> RestoredStore.rebase(checkpoint, "new", -1, Rows.SMALL));
        assertThrows(
                IllegalArgumentException.class, () -> RestoredStore.rebase(checkpoint, "new", tooHigh, Rows.SMALL));
        assertThrows(IllegalArgumentException.class, () -> RestoredStore.rebase(checkpoint, "a\nb", BUMP, Rows.SMALL));
        Path absent = folder.resolve("absent");
        assertThrows(StoreException.class, () -> RestoredStore.rebase(absent, "new", BUMP, Rows.SMALL));
        assertArrayEquals(before, digest(checkpoint, "old"));
        RestoredStore.rebase(checkpoint, "new", tooHigh - 1, Rows.SMALL);
        try (Store store = Store.open(checkpoint, "new", Rows.SMALL)) {
            assertEquals(Long.MAX_VALUE - 1, store.revision());
        }
    }

    private static byte[] digest(Path store, String clusterId) {
        try (Store opened = Store.open(store, clusterId, Rows.SMALL)) {
            return opened.view(StoreView::digest);
        }
    }
}
