package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The changes that a listener hears are those that are read from the store later, in pages of any size. */
class ChangesTest {
    @TempDir
    Path folder;

    private static final int MOST = 20;

    /** Keeps what it hears. */
    private static final class Heard implements ChangeListener {
        final List<KeyChange> changes = new ArrayList<>();

        /** The revisions of large deletions, whose changes a listener has to read from the store. */
        final List<Long> unlisted = new ArrayList<>();

        @Override
        public void changed(List<KeyChange> more) {
            changes.addAll(more);
        }

        @Override
        public void changedMany(long revision) {
            unlisted.add(revision);
        }

        @Override
        public void replaced() {}
    }

    @Test
    @Tag("gate")
    void when_aRandomLogIsApplied_then_pagesHaveWhatAListenerHeard() {
        long seed = TestLog.seed();
        Random random = new Random(seed);
        List<Entry> entries = TestLog.of(seed, 1_500).entries;
        Heard heard = new Heard();
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            store.listen(heard);
            for (int applied = 0; applied < entries.size(); ) {
                int end = Math.min(entries.size(), applied + 1 + random.nextInt(100));
                store.apply(entries.subList(applied, end));
                applied = end;
                long from = store.compactedRevision()
                        + 1
                        + random.nextLong(store.revision() - store.compactedRevision() + 1);
                int one = random.nextInt(256);
                Predicate<byte[]> wanted = random.nextBoolean() ? key -> true : key -> (key[0] & 0xFF) < one;
                assertEquals(
                        texts(heard.changes.stream()
                                .filter(change -> change.revision() >= from && wanted.test(change.key()))
                                .toList()),
                        texts(read(store, from, wanted, 1 + random.nextInt(20_000)).stream()
                                .filter(change -> !heard.unlisted.contains(change.revision()))
                                .toList()),
                        "from " + from + ", -Dtrivet.seed=" + seed);
            }
        }
    }

    private static List<KeyChange> read(Store store, long from, Predicate<byte[]> wanted, long maxBytes) {
        List<KeyChange> all = new ArrayList<>();
        long revision = from;
        int ordinal = 0;
        while (revision <= store.revision()) {
            ChangesRequest next = new ChangesRequest(revision, ordinal, wanted, MOST, maxBytes);
            var page = (ChangesResult.Page) store.view(view -> view.changes(next));
            assertTrue(
                    page.changes().stream().map(KeyChange::revision).distinct().count() <= MOST);
            all.addAll(page.changes());
            assertTrue(page.revision() > revision || page.ordinal() > ordinal, "it goes on");
            assertTrue(page.revision() == revision || page.ordinal() == 0, "only a first revision is in parts");
            revision = page.revision();
            ordinal = page.ordinal();
        }
        return all;
    }

    private static List<String> texts(List<KeyChange> changes) {
        return changes.stream()
                .map(change -> String.join(
                        " ",
                        String.valueOf(change.revision()),
                        String.valueOf(change.ordinal()),
                        change.kind().name(),
                        hex(change.key()),
                        withoutLimit(change.previous()),
                        withoutLimit(change.record())))
                .toList();
    }

    private static String hex(byte[] bytes) {
        return bytes == null ? "none" : HexFormat.of().formatHex(bytes);
    }

    /** A lock that is renewed keeps its revision, so what is read later tells of another limit. */
    private static String withoutLimit(KeyRecord record) {
        return hex(record == null ? null : RecordCodec.encode(record.withExpiry(null, 0, null)));
    }

    @Test
    void when_theStartIsCompacted_then_thatIsTheAnswerAndTheNextRevisionHasItsChanges() {
        try (Store store = Store.open(folder.resolve("store"), "test", Rows.SMALL)) {
            for (int i = 1; i <= 9; i++) {
                store.apply(List.of(entry(i, TestLog.put("k", "v" + i))));
            }
            store.apply(List.of(entry(10, new Command.Delete(key("k"), Condition.ALWAYS))));
            store.apply(List.of(entry(11, new Command.Compact(7))));
            assertEquals(
                    new ChangesResult.Compacted(7),
                    store.view(view -> view.changes(new ChangesRequest(7, 0, any -> true, MOST, 1_000))));
            assertEquals(
                    List.of("8 v8", "9 v9", "10 -"),
                    read(store, 8, any -> true, 1_000).stream()
                            .map(ChangesTest::value)
                            .toList());
        }
    }

    private static String value(KeyChange change) {
        KeyRecord record = change.record();
        return change.revision() + " " + (record == null ? "-" : new String(record.value(), StandardCharsets.UTF_8));
    }
}
