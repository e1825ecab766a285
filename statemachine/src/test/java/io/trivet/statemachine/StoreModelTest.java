package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.accounts.WallDeadline;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.history.HistoryPage;
import io.trivet.statemachine.history.HistoryRequest;
import io.trivet.statemachine.list.FilteredRecords;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordFields;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random logs against the {@link Model}, with restarts and crashes at random points. */
class StoreModelTest {
    private static final int SHORT_LOG = 250;
    private static final int LONG_LOG = 1_000;
    private static final int LISTS = 20;

    /** Its cache has room for nine long values, so it wraps all the time. */
    private static final StoreOptions FEW_VALUES = new StoreOptions(1 << 20, 64 << 10, 10_000, 64 << 10, 512);

    @TempDir
    Path folder;

    private Random random = new Random();
    private int folders;

    @Test
    void when_randomLogIsApplied_then_storeAndModelAgree() throws IOException {
        replayRandomLog(SHORT_LOG, SHORT_LOG / 2);
    }

    @Test
    @Tag("release:store")
    void when_aLongRandomLogIsApplied_then_storeAndModelAgree() throws IOException {
        replayRandomLog(LONG_LOG, SHORT_LOG);
    }

    private void replayRandomLog(int entries, int latestRaise) throws IOException {
        long seed = TestLog.seed();
        try {
            replay(seed, TestLog.of(seed, entries, latestRaise));
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("replay with -Dtrivet.seed=" + seed, e);
        }
    }

    private void replay(long seed, TestLog log) throws IOException {
        random = new Random(seed);
        Model model = new Model();
        List<List<Outcome>> expected = new ArrayList<>();
        for (Entry entry : log.entries) {
            expected.add(model.apply(entry.index(), entry.term(), ProposalCodec.decode(entry.data())));
        }
        byte[] first = applyWithRestarts(log, expected, 1 + random.nextInt(60), Rows.SMALL);
        byte[] second = applyWithRestarts(log, expected, 1 + random.nextInt(8), FEW_VALUES);
        assertArrayEquals(first, second, "digests of the same log");
        assertArrayEquals(applyAtOnce(log, expected, model), first, "digest of the log applied in one batch");
    }

    /** Outcomes hold arrays, which are compared by their content here. */
    private static List<String> encoded(List<List<Outcome>> outcomes) {
        return outcomes.stream().map(all -> Rows.hex(OutcomeCodec.encode(all))).toList();
    }

    private Path newFolder() {
        return folder.resolve("store" + folders++);
    }

    private byte[] applyAtOnce(TestLog log, List<List<Outcome>> expected, Model model) {
        try (Store store = Store.open(newFolder(), "test", Rows.SMALL)) {
            assertEquals(encoded(expected), encoded(store.apply(log.entries)));
            requireSame(store, model);
            return store.view(StoreView::digest);
        }
    }

    /** Applies a log in random batches; checks against the model of what is applied at every restart. */
    private byte[] applyWithRestarts(TestLog log, List<List<Outcome>> expected, int maxBatch, StoreOptions options)
            throws IOException {
        Path live = newFolder();
        Store store = Store.open(live, "test", options);
        int applied = 0;
        while (applied < log.entries.size()) {
            int end = Math.min(log.entries.size(), applied + 1 + random.nextInt(maxBatch));
            assertEquals(
                    encoded(expected.subList(applied, end)), encoded(store.apply(log.entries.subList(applied, end))));
            applied = end;
            assertEquals(log.entries.get(applied - 1).index(), store.appliedIndex());
            int event = random.nextInt(150);
            if (event < 3) {
                store.close();
                store = Store.open(live, "test", options);
                assertEquals(log.entries.get(applied - 1).index(), store.appliedIndex(), "after a clean restart");
            } else if (event < 6) {
                Path crashed = newFolder();
                Rows.copyAsCrashed(live, crashed);
                store.close();
                live = crashed;
                store = Store.open(live, "test", options);
                applied = log.entries.size() - log.after(store.appliedIndex()).size();
                requireSame(store, prefix(log, applied));
            } else if (event < 8) {
                Path checkpoint = newFolder();
                store.checkpoint(checkpoint);
                store.replaceWith(checkpoint);
            } else if (event < 10) {
                store.checkpoint(newFolder());
            } else if (event < 25) {
                store.collectGarbage(Urgency.HIGHEST);
            }
        }
        requireSame(store, prefix(log, applied));
        byte[] digest = store.view(StoreView::digest);
        store.close();
        return digest;
    }

    private static Model prefix(TestLog log, int applied) {
        Model model = new Model();
        for (Entry entry : log.entries.subList(0, applied)) {
            model.apply(entry.index(), entry.term(), ProposalCodec.decode(entry.data()));
        }
        return model;
    }

    private void requireSame(Store store, Model model) {
        assertEquals(model.index, store.appliedIndex());
        assertEquals(model.term, store.appliedTerm());
        assertEquals(model.revision, store.revision());
        assertEquals(model.compacted, store.compactedRevision());
        assertEquals(model.clock, store.wallMillis());
        assertEquals(model.living(), store.keys());
        assertEquals(model.level, store.level());
        assertEquals(model.leases.time, store.time().millis());
        assertEquals(
                model.leases.leases.values().stream()
                        .map(lease -> model.leases.renewed(lease.expiry()))
                        .toList(),
                store.view(view -> view.leases(0, Integer.MAX_VALUE)).stream()
                        .map(Lease::expiry)
                        .toList());
        Map<String, ModelTokens.Version> tokens = new TreeMap<>();
        store.tokens().forEach((id, token) -> {
            WallDeadline wall = token.wallDeadline();
            Long stored = wall != null && wall.isStored() ? Long.valueOf(wall.millis()) : null;
            tokens.put(id, new ModelTokens.Version(token.version(), token.expiry(), stored));
        });
        assertEquals(model.tokens.versions, tokens);
        assertEquals(model.tokens.requirement, store.accounts().requirement());
        for (byte[] key : TestLog.KEYS) {
            requireSameReads(store, model, key);
        }
        for (int i = 0; i < LISTS; i++) {
            requireSameList(store, model);
            requireSameHistory(store, model);
        }
        requireSameTimes(store, model);
        assertEquals(described(model.quotas.all()), described(store.view(StoreView::quotas)));
        requireSameRows(store, model);
    }

    private static List<String> described(List<Quota> quotas) {
        return quotas.stream()
                .map(one -> Rows.hex(one.prefix()) + List.of(one.maxBytes(), one.maxKeys(), one.bytes(), one.keys()))
                .toList();
    }

    /** All pages of the history of a random key or prefix, from the end or from a random position. */
    private void requireSameHistory(Store store, Model model) {
        HistoryRequest request = new HistoryRequest(
                random.nextBoolean()
                        ? KeyRange.ofKey(randomKey())
                        : KeyRange.ofPrefix(Arrays.copyOf(randomKey(), random.nextInt(3))),
                random.nextBoolean()
                        ? HistoryRequest.END
                        : new ChangePosition(random.nextLong(model.revision + 3), random.nextInt(3)),
                random.nextBoolean(),
                1 + random.nextInt(6),
                random.nextBoolean() ? 1_000 : 1 << 20);
        List<String> listed = new ArrayList<>();
        for (ChangePosition rest = request.before(); rest != null; ) {
            HistoryRequest next = request.before(rest);
            HistoryPage page = store.view(view -> view.history(next));
            assertEquals(List.of(model.revision, model.compacted), List.of(page.revision(), page.compactedRevision()));
            assertTrue(page.items().size() <= request.limit());
            page.items().forEach(item -> listed.add(ModelHistory.describe(item)));
            rest = page.rest();
            assertTrue(rest == null || rest.isBefore(next.before()));
        }
        assertEquals(ModelHistory.of(model, request), listed, request.toString());
    }

    private void requireSameTimes(Store store, Model model) {
        assertEquals(ModelHistory.oldest(model), store.view(StoreView::oldestMoment));
        for (long next = 0; next < model.clock + 500; next += 1 + random.nextInt(60)) {
            long millis = next;
            assertEquals(
                    ModelHistory.revisionAt(model, millis),
                    store.view(view -> view.revisionAt(millis)),
                    "at " + millis);
        }
    }

    /** All pages of a random list, beside the whole list of the model. */
    private void requireSameList(Store store, Model model) {
        long revision = random.nextBoolean()
                ? model.revision
                : Math.max(
                        Math.min(1, model.revision), // 0 would be the newest
                        model.compacted + (long) (random.nextDouble() * (model.revision - model.compacted)));
        byte[] prefix = random.nextInt(3) == 0 ? Arrays.copyOf(randomKey(), 1) : new byte[0];
        KeyRange range = prefix.length > 0 || random.nextBoolean()
                ? KeyRange.ofPrefix(prefix)
                : new KeyRange(randomKey(), random.nextBoolean() ? randomKey() : null);
        Folding folding = random.nextInt(3) == 0
                ? new Folding(prefix.length, new byte[] {(byte) (random.nextBoolean() ? 0 : 'b')})
                : Folding.NONE;
        Detail detail = random.nextBoolean() ? Detail.RECORD : Detail.WITHOUT_VALUE;
        ListRequest request =
                new ListRequest(range, revision, random.nextBoolean(), detail, folding, 1 + random.nextInt(4), 1_000);
        List<String> expected = ModelList.of(model, request);

        List<String> listed = new ArrayList<>();
        ListRequest next = request;
        ListResult.Page page;
        do {
            ListRequest now = next;
            page = (ListResult.Page) store.view(view -> view.list(now));
            assertEquals(revision, page.revision());
            assertEquals(page.entries().size(), page.count());
            assertTrue(page.count() <= request.limit());
            page.entries().forEach(entry -> listed.add(describe(entry)));
            next = next.rest(page);
        } while (page.rest() != null);
        assertEquals(expected, listed, request.toString());
        requireSameSelection(store, model, range, revision);
        requireSameOutline(store, model, range, revision);
        ListRequest counting = new ListRequest(range, revision, request.reverse(), Detail.COUNT, folding, 1, 1);
        assertEquals(
                expected.size(),
                ((ListResult.Page) store.view(view -> view.list(counting))).count(),
                request.toString());
    }

    /** A list whose long values are read afterwards, and a plain count, which uses what earlier ones have read. */
    private static void requireSameOutline(Store store, Model model, KeyRange range, long revision) {
        try (HeldView view = store.hold()) {
            ListRequest all = new ListRequest(range, revision, false, Detail.RECORD, Folding.NONE, 1_000, 1 << 30);
            List<ListResult.Entry> entries = ((ListResult.Page) view.outline(all)).entries();
            assertEquals(ModelList.of(model, all).size(), entries.size());
            for (ListResult.Entry entry : entries) {
                ListResult.Found found = (ListResult.Found) entry;
                RecordFields fields = found.fields();
                byte[] value = Arrays.copyOfRange(
                        fields.bytes(), fields.valueStart(), fields.valueStart() + found.valueLength());
                if (found instanceof ListResult.Unread unread) {
                    assertTrue(view.readValues(List.of(new HeldView.Gap(0, unread.value())), value));
                }
                assertArrayEquals(model.readAt(found.key(), revision).value(), value);
            }
            ListRequest counting = new ListRequest(range, revision, false, Detail.COUNT, Folding.NONE, 1, 1);
            assertEquals(entries.size(), ((ListResult.Page) view.list(counting)).count());
        }
    }

    /** A filter that is read a page at a time, beside all records of the range in the model. */
    private void requireSameSelection(Store store, Model model, KeyRange range, long revision) {
        RangeFilter filter = RandomCommands.filter(random, model.revision);
        FilteredRecords filtered = new FilteredRecords(filter);
        for (KeyRange rest = range; rest != null; ) {
            ListRequest next = filtered.request(rest, revision);
            ListResult.Page page = (ListResult.Page) store.view(view -> view.list(next));
            assertEquals(model.revision, page.newest());
            filtered.add(page);
            rest = page.rest();
        }
        ModelFilteredRecords expected = new ModelFilteredRecords(model, range, revision, filter);
        assertEquals(
                expected.items(),
                filtered.items().stream()
                        .map(item -> ModelList.item(item.key(), item.record()))
                        .toList(),
                filter.toString());
        assertEquals(expected.count(), filtered.count());
        assertEquals(expected.hasMore(), filtered.hasMore());
    }

    private byte[] randomKey() {
        return TestLog.KEYS.get(random.nextInt(TestLog.KEYS.size()));
    }

    private static String describe(ListResult.Entry entry) {
        return entry instanceof ListResult.Item item
                ? ModelList.item(item.key(), item.record())
                : "folder " + Rows.hex(((ListResult.Folder) entry).prefix());
    }

    private void requireSameReads(Store store, Model model, byte[] key) {
        Read newest = store.read(key);
        assertTrue(Model.same(model.read(key, model.revision), newest.record()));
        assertTrue(Model.same(model.read(key, newest.revision()), newest.record()));
        for (long revision = 0; revision <= model.revision + 2; revision += 1 + random.nextInt(6)) {
            PastRead past = store.readAt(key, revision);
            if (revision > model.revision) {
                assertEquals(new PastRead.Future(model.revision), past);
            } else if (revision < model.compacted) {
                assertEquals(new PastRead.Compacted(model.compacted), past);
            } else {
                Read read = ((PastRead.At) past).read();
                assertEquals(revision, read.revision());
                assertTrue(Model.same(model.read(key, revision), read.record()), "key at revision " + revision);
            }
        }
    }

    /** The families hold what the model says must remain, all of it and nothing else. */
    private void requireSameRows(Store store, Model model) {
        Map<Family, Map<String, String>> rows = Rows.of(store, newFolder());
        Map<Family, Map<String, String>> expected = Rows.of(model);
        assertEquals(expected.get(Family.LATEST), rows.get(Family.LATEST));
        assertEquals(expected.get(Family.HISTORY), rows.get(Family.HISTORY));
        assertEquals(expected.get(Family.CHANGES), rows.get(Family.CHANGES));
        assertEquals(expected.get(Family.VALUES), rows.get(Family.VALUES));
        assertEquals(Rows.hex(model.state().encode()), rows.get(Family.META).get(Rows.hex(Meta.STATE)));
        assertEquals(
                new AuditReport(
                        model.revision,
                        model.compacted,
                        rows.get(Family.LATEST).size(),
                        superseded(model),
                        rows.get(Family.CHANGES).size()),
                store.view(StoreView::audit));
    }

    private static long superseded(Model model) {
        return model.keys.keySet().stream()
                .flatMap(key -> model.changesOf(key.array()).stream())
                .filter(kept -> kept.change().previous() != null)
                .count();
    }
}
