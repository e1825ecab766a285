package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.CurrentRecords;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RowCache;
import io.trivet.statemachine.storage.StoreState;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An audit finds every row that is missing, and rows that contradict others. That a sound store passes is {@link StoreModelTest}'s. */
class AuditTest {
    private static final byte[] KEY = key("k");

    @AutoClose
    private Database database;

    @BeforeEach
    void open(@TempDir Path folder) {
        OpenStore.create(folder.resolve("store"), "test", Rows.SMALL);
        database = Database.open(folder.resolve("store"), Rows.SMALL);
    }

    private void apply(List<Entry> entries) {
        CurrentRecords latest = new CurrentRecords(database, new RowCache(1 << 20));
        new Applier(
                        database,
                        latest,
                        new PublishedState(Meta.open(database), Membership.NONE, Level.OLDEST, ClusterTime.ZERO),
                        new Leases(database),
                        index -> {})
                .apply(entries, entry -> true, index -> {});
    }

    @Test
    @Tag("release:store")
    void when_anyRowIsMissing_then_auditFails() {
        apply(TestLog.of(11, 340).entries.stream()
                .filter(entry -> entry.index() < 240 || !isCompaction(entry)) // older rows stay beside today's
                .toList());
        audit();
        Map<Family, Map<String, String>> rows = Rows.of(database);
        assertFalse(rows.get(Family.VALUES).isEmpty());
        int tried = 0;
        for (Family family : List.of(Family.LATEST, Family.HISTORY, Family.CHANGES, Family.VALUES)) {
            for (Map.Entry<String, String> row : rows.get(family).entrySet()) {
                byte[] key = hex(row.getKey());
                write(batch -> batch.delete(family, key));
                assertThrows(StoreException.class, this::audit, family + " without " + row.getKey());
                write(batch -> batch.put(family, key, hex(row.getValue())));
                tried++;
            }
        }
        assertTrue(tried > 100, "rows");
    }

    /** The rows of a key written twice, deleted, written again, and of another written once: revisions 1 to 5. */
    @Test
    void when_rowContradictsAnother_then_auditFails() {
        apply(List.of(
                TestLog.entry(1, TestLog.put("k", "one")),
                TestLog.entry(2, TestLog.put("k", "two")),
                TestLog.entry(3, new Command.Delete(KEY, Condition.ALWAYS)),
                TestLog.entry(4, TestLog.put("k", "four")),
                TestLog.entry(5, TestLog.put("other", "five"))));
        assertEquals(new AuditReport(5, 0, 2, 2, 5), audit());

        requireDisagreement(latest(4, 4, 2), "a version that the revisions do not allow");
        requireDisagreement(latest(4, 3, 1), "a first version that was not created then");
        requireDisagreement(latest(4, 0, 1), "created at revision 0");
        requireDisagreement(latest(4, 4, 0), "version 0");
        requireDisagreement(latest(6, 6, 1), "newer than the store");
        requireDisagreement(latest(5, 5, 1), "written by a change of another key");
        requireDisagreement(latest(2, 1, 2), "one that was superseded");
        requireDisagreement(latest(3, 3, 1), "written by a deletion");
        requireDisagreement(batch -> batch.put(Family.LATEST, key("x"), record(5, 5, 1)), "a key that nobody wrote");

        requireDisagreement(change(2, Change.Kind.DELETE, KEY, record(1, 1, 1)), "a deletion that left a record");
        requireDisagreement(change(3, Change.Kind.PUT, KEY, record(2, 1, 2)), "a put that left no record");
        requireDisagreement(change(2, Change.Kind.PUT, KEY, null), "a put that forgot what it superseded");
        requireDisagreement(change(4, Change.Kind.PUT, KEY, record(2, 1, 2)), "a put that superseded what was deleted");
        requireDisagreement(change(2, Change.Kind.PUT, KEY, record(2, 1, 2)), "a put that superseded itself");
        requireDisagreement(change(3, Change.Kind.DELETE, KEY, record(1, 1, 1)), "a deletion that skipped a version");
        requireDisagreement(change(5, Change.Kind.PUT, key("x"), null), "a change of another key");
        requireDisagreement(change(6, Change.Kind.PUT, key("x"), null), "a change that the store does not count");
        requireDisagreement(
                batch -> batch.put(Family.CHANGES, Keys.change(5, 1), new Change(Change.Kind.PUT, KEY, null).encode()),
                "a second change of one revision");

        requireDisagreement(history(Keys.history(KEY, 2), new byte[0]), "a note of what need not be noted");
        requireDisagreement(history(Keys.note(2), KEY), "half a note of what need not be noted");
        requireDisagreement(history(Keys.note(3), key("x")), "a note of another key");

        requireDisagreement(state(5, 0, 3), "too many keys");
        requireDisagreement(state(6, 0, 2), "too high a revision");
        requireDisagreement(state(4, 0, 2), "too low a revision");
        requireDisagreement(state(5, 1, 2), "a compaction that did not happen");
        requireDisagreement(state(5, 6, 2), "compacted beyond the revision");
        audit();
    }

    @Test
    void when_auditFails_then_messageNamesTheKeyReadably() {
        apply(List.of(TestLog.entry(1, TestLog.put("k\n", "one")), TestLog.entry(2, TestLog.put("k\n", "two"))));
        try (Batch batch = database.batch()) {
            batch.delete(Family.CHANGES, Keys.change(2, 0));
            database.write(batch);
        }
        String message = assertThrows(StoreException.class, this::audit).getMessage();
        assertEquals("the store contradicts itself: revision 2 did not write what is there, key 0x6b0a", message);
    }

    private static byte[] record(long modRevision, long createRevision, long version) {
        return RecordCodec.encode(
                new KeyRecord(modRevision, createRevision, version, 0, 0, null, 0, null, "", new byte[0]));
    }

    @Test
    void when_aLongValueHasNoRecordOrAnotherLength_then_auditFails() {
        apply(List.of(
                TestLog.entry(1, new Command.RaiseLevel(Level.NEWEST)),
                TestLog.entry(2, TestLog.put("k", "x".repeat(2_000)))));
        audit();
        requireDisagreement(batch -> batch.put(Family.VALUES, Keys.change(1, 0), new byte[2_000]), "no record");
        requireDisagreement(batch -> batch.put(Family.VALUES, Keys.change(2, 0), new byte[1_999]), "another length");
    }

    private static boolean isCompaction(Entry entry) {
        return ProposalCodec.decode(entry.data()).writes().get(0).command() instanceof Command.Compact;
    }

    private static Consumer<Batch> latest(long modRevision, long createRevision, long version) {
        return batch -> batch.put(Family.LATEST, KEY, record(modRevision, createRevision, version));
    }

    private static Consumer<Batch> history(byte[] rowKey, byte[] row) {
        return batch -> batch.put(Family.HISTORY, rowKey, row);
    }

    private static Consumer<Batch> change(long revision, Change.Kind kind, byte[] key, byte[] previous) {
        return batch -> batch.put(Family.CHANGES, Keys.change(revision, 0), new Change(kind, key, previous).encode());
    }

    private static Consumer<Batch> state(long revision, long compacted, long keys) {
        return batch -> Meta.putState(batch, new StoreState(5, 1, revision, compacted, 1_005, keys));
    }

    private AuditReport audit() {
        try (View view = database.view()) {
            return Audit.run(view, bytes -> {});
        }
    }

    /** Makes a change, sees that the audit fails, and takes it back. */
    private void requireDisagreement(Consumer<Batch> change, String what) {
        Map<Family, Map<String, String>> before = Rows.of(database);
        write(change);
        assertThrows(StoreException.class, this::audit, what);
        write(batch -> before.forEach((family, rows) -> {
            batch.clear(family);
            rows.forEach((key, value) -> batch.put(family, hex(key), hex(value)));
        }));
    }

    private void write(Consumer<Batch> change) {
        try (Batch batch = database.batch()) {
            change.accept(batch);
            database.write(batch);
        }
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text);
    }
}
