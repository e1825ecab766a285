package io.trivet.statemachine;

import static io.trivet.statemachine.ClockedStore.transaction;
import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.history.HistoryPage;
import io.trivet.statemachine.history.HistoryRequest;
import io.trivet.statemachine.storage.Stamp;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Histories and times that the short logs of {@link StoreModelTest} do not have. */
class HistoryTest {
    /** More than a page scans or merges. */
    private static final int MANY = 10_001;

    @AutoClose
    private ClockedStore log;

    @BeforeEach
    void open(@TempDir Path folder) {
        log = new ClockedStore(folder.resolve("store"));
        log.apply(new Command.RaiseLevel(Level.STAMPS - 1));
    }

    @Test
    @Tag("gate")
    void when_aQuietPrefixLiesBehindManyChanges_then_itsPagesAreFull() {
        raise();
        log.apply(put("a/gone", "compacted"));
        log.apply(delete("a/gone"));
        log.apply(put("a/2", "compacted"));
        log.apply(new Command.Compact(4));
        log.apply(transaction(
                List.of(putOperation("a/2"), putOperation("a/1"), putOperation("a0"), putOperation("a/3"))));
        log.apply(delete("a/1"));
        log.apply(put("a/1", "back"));
        log.apply(delete("a/3"));
        putMany("b/");
        log.apply(put("a/2", "last"));
        List<String> expected = List.of(
                "10 PUT a/2 last",
                "8 DELETE a/3",
                "7 PUT a/1 back",
                "6 DELETE a/1",
                "5 PUT a/3 v",
                "5 PUT a/1 v",
                "5 PUT a/2 v");

        for (int limit : new int[] {1, 2, 100}) {
            List<HistoryPage> pages = pages("a/", limit);
            assertEquals(
                    expected, items(pages).stream().map(HistoryTest::describe).toList());
            assertEquals(Math.ceilDiv(expected.size(), limit), pages.size());
        }
    }

    @Test
    @Tag("gate")
    void when_aQuietPrefixHasManyKeys_then_emptyPagesLeadToAllItsChanges() {
        raise();
        putMany("a/");
        putMany("b/");

        List<HistoryPage> pages = pages("a/", 4_000);

        assertTrue(pages.getFirst().items().isEmpty());
        assertEquals(
                IntStream.range(0, MANY)
                        .mapToObj(i -> "2 PUT a/" + i + " v")
                        .toList()
                        .reversed(),
                items(pages).stream().map(HistoryTest::describe).toList());
    }

    @Test
    void when_aClockIsFarAheadForAWhile_then_otherRevisionsKeepTheirTimes() {
        raise();
        putAt(2_000, 3_000, 9_000_000, 9_001_000, 6_000, 7_000);

        assertEquals(
                List.of(1L, 2L, 3L, 3L, 6L, 7L, 7L), revisionsAt(1_999, 2_000, 3_000, 5_999, 6_000, 7_000, 9_001_000));
    }

    @Test
    void when_aClockIsFarBehindForAWhile_then_itsRevisionsFollowTheOneBefore() {
        raise();
        putAt(2_000, 3_000, 10, 20, 6_000, 7_000);

        assertEquals(List.of(2L, 2L, 5L, 5L, 6L, 7L), revisionsAt(2_000, 2_999, 3_000, 5_999, 6_000, 7_000));
    }

    @Test
    void when_theLastRevisionHasAnEarlierStamp_then_laterTimesFindIt() {
        raise();
        putAt(2_000, 1_990);

        assertEquals(List.of(3L), revisionsAt(1_000_000));
    }

    @Test
    void when_revisionsAreFromLevel10_then_onlyTheirRecordsHaveTimes() {
        log.token = TokenVersion.ROOT;
        putAt(2_000);
        log.apply(delete("k"));
        assertEquals(List.of(-1L), revisionsAt(2_000));
        log.wallMillis = 3_000;
        raise();
        putAt(4_000);

        assertEquals(
                List.of(new Stamp(4_000, "root"), new Stamp(0, ""), new Stamp(2_000, "")),
                items(pages("", 9)).stream().map(HistoryPage.Item::stamp).toList());
        assertEquals(List.of(-1L, 3L, 4L), revisionsAt(2_999, 3_000, 4_000));
        log.apply(new Command.Compact(2));
        assertEquals(0, pages("", 9).getFirst().compactedMillis());
        log.store.view(StoreView::audit);
        log.apply(new Command.Compact(4));
        assertEquals(4_000, pages("", 9).getFirst().compactedMillis());
        assertEquals(List.of(-1L, 4L), revisionsAt(3_999, 4_000));
    }

    @Test
    void when_anAuthorHasALongName_then_itIsCutBetweenCharacters() {
        raise();
        String face = Character.toString(0x1F600);
        log.apply(new Command.CreateToken("id", "a" + face.repeat(300), new byte[] {1}, List.of(), 0, ""));
        log.token = new TokenVersion("id", log.store.appliedIndex());
        putAt(2_000);

        assertEquals(
                "a" + face.repeat(199), items(pages("", 9)).getFirst().stamp().author());
    }

    @Test
    void when_hoursPass_then_noRevisionSeemsOlderThanItIs() {
        raise();
        Command expire = new Command.Expire(List.of(), List.of());
        for (int minutes : new int[] {30, 90, 150}) {
            log.clusterMillis = Duration.ofMinutes(minutes).toMillis();
            log.apply(put("k", "v"));
            log.apply(expire);
        }

        assertEquals(
                List.of(3L, 2L, 2L, 0L, 0L),
                LongStream.of(30, 31, 90, 91, 1_000)
                        .mapToObj(
                                minutes -> log.store.view(view -> view.revisionOlderThan(Duration.ofMinutes(minutes))))
                        .toList());
    }

    private void raise() {
        log.apply(new Command.RaiseLevel(Level.STAMPS));
    }

    private void putAt(long... times) {
        for (long time : times) {
            log.wallMillis = time;
            log.apply(put("k", "v"));
        }
    }

    /** Has -1 for a time whose revision is unknown. */
    private List<Long> revisionsAt(long... times) {
        return LongStream.of(times)
                .mapToObj(time -> log.store.view(view -> view.revisionAt(time)).orElse(-1))
                .toList();
    }

    private void putMany(String prefix) {
        log.apply(transaction(
                IntStream.range(0, MANY).mapToObj(i -> putOperation(prefix + i)).toList()));
    }

    private static Operation putOperation(String key) {
        return new Operation.Put(key(key), key("v"), "", Lifetime.FOREVER);
    }

    private static Command delete(String key) {
        return new Command.Delete(key(key), Condition.ALWAYS);
    }

    private List<HistoryPage> pages(String prefix, int limit) {
        List<HistoryPage> pages = new ArrayList<>();
        for (ChangePosition rest = HistoryRequest.END;
                rest != null;
                rest = pages.getLast().rest()) {
            HistoryRequest request = new HistoryRequest(KeyRange.ofPrefix(key(prefix)), rest, true, limit, 1 << 20);
            pages.add(log.store.view(view -> view.history(request)));
        }
        return pages;
    }

    private static List<HistoryPage.Item> items(List<HistoryPage> pages) {
        return pages.stream().flatMap(page -> page.items().stream()).toList();
    }

    private static String describe(HistoryPage.Item item) {
        String value =
                item.record() == null ? "" : " " + new String(item.record().value(), StandardCharsets.UTF_8);
        return item.revision() + " " + item.kind() + " " + new String(item.key(), StandardCharsets.UTF_8) + value;
    }
}
