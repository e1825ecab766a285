package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.changes.LastChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.list.LastChangeScan;
import io.trivet.statemachine.storage.Change.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a store proves about compacted revisions, beside the {@link Model}, which has them all. */
class LastChangeTest {
    private static final int MAX_BYTES = 1 << 20;

    private final Model model = new Model();

    @AutoClose
    private Store store;

    private record Changed(byte[] key, Model.Version version) {}

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
    }

    private void apply(Entry entry) {
        model.apply(entry.index(), entry.term(), ProposalCodec.decode(entry.data()));
        store.apply(List.of(entry));
    }

    private long apply(Command... commands) {
        Proposal proposal =
                new Proposal(1, List.of(commands).stream().map(Write::new).toList());
        apply(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(ProposalCodec.encode(proposal))));
        return store.revision();
    }

    private void retainNothing() {
        apply(new Command.Compact(store.revision(), true));
    }

    private static Command delete(String key) {
        return new Command.Delete(key(key), Condition.ALWAYS);
    }

    private LastChange scan(KeyRange range) {
        LastChangeScan scan = new LastChangeScan(range, MAX_BYTES);
        try (HeldView view = store.hold()) {
            while (scan.result() == null) {
                assertTrue(view.step(scan));
            }
        }
        return scan.result();
    }

    private boolean goesOn(KeyRange range, long first) {
        return scan(range).from(first, false) instanceof ChangesResult.Page;
    }

    private List<Changed> changes(KeyRange range) {
        List<Changed> all = new ArrayList<>();
        model.keys.forEach((buffer, versions) -> {
            byte[] key = new byte[buffer.remaining()];
            buffer.duplicate().get(key);
            if (range.contains(key)) {
                versions.forEach(version -> all.add(new Changed(key, version)));
            }
        });
        all.sort(Comparator.comparingLong((Changed one) -> one.version().revision())
                .thenComparingInt(one -> one.version().ordinal()));
        return all;
    }

    /** @param isExact whether the summary has room for all deleted keys, so that every quiet watch must go on */
    private void requireAsModel(KeyRange range, Random random, boolean isExact) {
        LastChange last = scan(range);
        List<Changed> all = changes(range);
        long near = Math.max(1, last.revision() - 1);
        for (long first : List.of(near, near + 1, near + 2, 1 + random.nextLong(model.compacted + 1))) {
            if (first > model.compacted) {
                continue;
            }
            ChangesResult result = last.from(first, false);
            long next = result instanceof ChangesResult.Page page ? page.revision() : model.compacted + 1;
            List<Changed> passed = all.stream()
                    .filter(one ->
                            one.version().revision() >= first && one.version().revision() < next)
                    .toList();
            if (result instanceof ChangesResult.Page page) {
                assertTrue(first > model.unprovable && next > model.compacted);
                requireSame(passed, page.changes());
            } else if (isExact) {
                assertTrue(first <= model.unprovable || !passed.isEmpty(), "a quiet watch ends at " + first);
            }
        }
    }

    private static void requireSame(List<Changed> expected, List<KeyChange> actual) {
        assertEquals(expected.size(), actual.size(), "changes that a watch passes");
        for (int i = 0; i < expected.size(); i++) {
            assertEquals(Rows.hex(expected.get(i).key()), Rows.hex(actual.get(i).key()));
            assertEquals(Kind.PUT, expected.get(i).version().kind());
            assertTrue(
                    Model.same(expected.get(i).version().record(), actual.get(i).record()));
        }
    }

    @Test
    void when_aLogHasAllKindsOfChanges_then_exactlyTheQuietWatchesGoOn() {
        long seed = TestLog.seed();
        Random random = new Random(seed);
        try {
            for (Entry entry : TestLog.of(seed, 700).entries) {
                apply(entry);
                if (model.level >= Level.AUTOMATIC_COMPACTION) {
                    byte[] key = TestLog.KEYS.get(random.nextInt(TestLog.KEYS.size()));
                    byte[] other = TestLog.KEYS.get(random.nextInt(TestLog.KEYS.size()));
                    boolean isExact = key.length + other.length < 100; // the summary shortens long keys
                    requireAsModel(KeyRange.ofKey(key), random, isExact);
                    requireAsModel(new KeyRange(key, other), random, isExact);
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("replay with -Dtrivet.seed=" + seed, e);
        }
    }

    @Test
    void when_moreKeysAreDeletedThanTheSummaryHolds_then_noWatchPassesAChange() {
        long seed = TestLog.seed();
        Random random = new Random(seed);
        apply(new Command.RaiseLevel(Level.NEWEST));
        try {
            for (int round = 0; round < 12; round++) {
                List<String> names = IntStream.range(0, 400)
                        .mapToObj(i -> Integer.toString(random.nextInt(1 << 16), 8))
                        .toList();
                apply(names.stream().map(name -> put(name, "v")).toArray(Command[]::new));
                apply(names.stream().skip(50).map(LastChangeTest::delete).toArray(Command[]::new));
                apply(new Command.Compact(store.revision() - random.nextInt(500), true));
                for (int i = 0; i < 20; i++) {
                    byte[] start = key(Integer.toString(random.nextInt(1 << (6 + i % 11)), 8));
                    requireAsModel(i % 2 == 0 ? KeyRange.ofPrefix(start) : KeyRange.ofKey(start), random, false);
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("replay with -Dtrivet.seed=" + seed, e);
        }
    }

    @Test
    void when_deletedKeysAreLong_then_aStepOfRetentionTakesFewOfThem() {
        String key = "k".repeat(128 << 10);
        IntStream.range(0, 100).forEach(i -> apply(put(key, "v"), delete(key)));
        long step = store.view(view -> view.compactionStep(store.revision()));
        assertTrue(step > 100 && step < 150, "8 MiB are 64 deletions, but the step ends at " + step);
    }

    @Test
    void when_allNeighboursChange_then_theWatchOfOneDeviceGoesOn() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        long written = apply(put("device/1000/config", "v"));
        IntStream devices = IntStream.range(0, 12_000).filter(i -> i != 1_000);
        apply(devices.mapToObj(i -> put("device/" + i + "/config", "v")).toArray(Command[]::new));
        long last = store.revision();
        apply(put("elsewhere", "v"));
        retainNothing();

        assertTrue(goesOn(KeyRange.ofPrefix(key("device/1000/")), written + 1));
        assertEquals(last, scan(KeyRange.ofPrefix(key("device/"))).revision(), "a scan of several steps");
    }

    @Test
    void when_aWatchResumesAtItsLastPut_then_thatComesAgain_unlessItsPreviousRecordIsNeeded() {
        apply(new Command.RaiseLevel(Level.NEWEST));
        long created = apply(put("new", "x".repeat(5_000)));
        apply(put("old", "1"));
        long replaced = apply(put("old", "2"));
        retainNothing();

        ChangesResult.Page page = assertInstanceOf(
                ChangesResult.Page.class, scan(KeyRange.ofKey(key("new"))).from(created, true));
        assertEquals(5_000, page.changes().get(0).record().value().length);
        assertTrue(goesOn(KeyRange.ofKey(key("old")), replaced));
        assertEquals(
                new ChangesResult.Compacted(replaced),
                scan(KeyRange.ofKey(key("old"))).from(replaced, true));
    }

    @Test
    void when_aClientCompactsBelowRetention_orATakeoverComes_then_earlierWatchesEnd() {
        KeyRange quiet = KeyRange.ofKey(key("quiet"));
        apply(new Command.RaiseLevel(Level.NEWEST));
        IntStream.range(0, 9).forEach(i -> apply(put("busy", "v")));
        retainNothing();
        apply(new Command.Compact(5));
        assertEquals(List.of(false, true), List.of(goesOn(quiet, 5), goesOn(quiet, 6)));

        long before = store.revision();
        store.apply(List.of(TestLog.entry(store.appliedIndex() + 1, new Command.TakeOver(100, Membership.NONE))));
        apply(put("busy", "v"));
        retainNothing();
        assertEquals(List.of(false, true), List.of(goesOn(quiet, before + 1), goesOn(quiet, before + 101)));
    }
}
