package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.SpaceLeft;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.RecordedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader has compacted of 5,000 revisions. */
class CompactionTaskTest {
    @TempDir
    private Path folder;

    @AutoClose
    private Store store;

    @AutoClose
    private final Metrics metrics = new Metrics();

    private AppliedLog log;
    private long compactionGoal;

    @BeforeEach
    void open() {
        openStore();
        byte[] bytes = {1};
        for (int i = 0; i < 5_000; i++) {
            log.apply(List.of(new Command.Put(bytes, bytes, "", Condition.ALWAYS)));
        }
        store.flush();
    }

    private void openStore() {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store);
    }

    /** The node stops meanwhile, which is no error to log. */
    @Test
    void when_theStoreIsClosed_then_itIsPutOff() {
        store.close();
        try (RecordedLog logged = new RecordedLog(CompactionTask.class)) {
            compact(Duration.ZERO, true);
            assertEquals(List.of(), logged.warningsOfThisThread());
        }

        openStore();
        assertEquals(0, store.compactedRevision());
        compact(Duration.ZERO, true);
        assertEquals(4_900, store.compactedRevision(), "it is compacted after the restart");
    }

    @Test
    void when_authenticationIsOn_then_itStillCompacts() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        log.apply(List.of(new Command.ChangeAccounts(store.accounts().revision(), new AccountChange.Enable(true))));
        compact(Duration.ZERO, true);
        assertEquals(4_900, store.compactedRevision());
    }

    @Test
    void when_revisionsAreYoung_then_theyAreKeptHoweverMany() {
        compact(Duration.ofMinutes(5), true);
        assertEquals(0, store.compactedRevision());
    }

    @Test
    void when_noAgeIsAsked_then_theirNumberCounts() {
        compact(Duration.ZERO, false);
        assertEquals(0, store.compactedRevision(), "only a leader compacts");
        compact(Duration.ZERO, true);
        assertEquals(4_900, store.compactedRevision());
    }

    @Test
    void when_aMemberNeedsSpace_then_onlyThatMuchGivesWayAndItIsLogged() {
        compactionGoal = 1_000;
        try (RecordedLog logged = new RecordedLog(CompactionTask.class)) {
            compact(Duration.ofMinutes(5), true);
            assertEquals(1_000, store.compactedRevision());
            assertTrue(metrics.scrape().contains("\ntrivet_retention_cuts_total 1.0"));
            assertEquals(
                    List.of("retention is cut short, as n2 needs the space: only the last 4001 revisions stay readable;"
                            + " trivet usage shows what fills the store"),
                    logged.warningsOfThisThread());
        }
    }

    /** Or what was deleted would keep its space as long as nobody can write. */
    @Test
    void when_aMemberIsFullWithoutItsHistory_then_allIsCompactedInSteps() {
        compactionGoal = Long.MAX_VALUE;
        compact(Duration.ofMinutes(5), true);
        assertEquals(
                List.of(2_001L, 4_002L, 5_000L),
                log.proposed.stream()
                        .map(step -> ((Command.Compact) step).revision())
                        .toList());
    }

    @Test
    void when_theNodeRestartsMoreOftenThanTheMinimumAge_then_revisionsStillAge() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        Duration year = Duration.ofDays(366);
        run(year, Duration.ofMinutes(1));
        for (int half = 0; half < 2; half++) {
            run(year, year.dividedBy(2));
            byte[] bytes = {1};
            for (int i = 0; i < 200; i++) {
                log.apply(List.of(new Command.Put(bytes, bytes, "", Condition.ALWAYS)));
            }
        }
        assertEquals(0, store.compactedRevision());
        run(year, Duration.ofHours(3));
        assertEquals(5_000, store.compactedRevision(), "those of half a year ago stay");
    }

    @Test
    void when_theMinimumAgeIsLong_then_theLeaderWritesTheTimeEachHour() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        run(Duration.ofHours(1), Duration.ofMinutes(30));
        assertEquals(List.of(), log.proposed);
        run(Duration.ofDays(1), Duration.ofMinutes(150));
        assertEquals(3, log.proposed.size());
    }

    /**
     * Restarts the node, and lets it lead for a time. Its own clock sees only the last three hours of that: the cluster's time goes on
     * under other leaders.
     */
    private void run(Duration minAge, Duration time) {
        long now = log.now;
        store.close();
        openStore();
        long minutes = Math.min(time.toMinutes(), 180);
        log.now = now + time.minusMinutes(minutes).toMillis();
        ManualScheduler clock = new ManualScheduler();
        NodeConfig.Retention policy = new NodeConfig.Retention(100, minAge, Duration.ofMinutes(1));
        try (CompactionTask retention = new CompactionTask(clock, log, store, policy, new Space(0, ""), metrics)) {
            retention.start();
            for (int minute = 0; minute < minutes; minute++) {
                log.now += Duration.ofMinutes(1).toMillis();
                clock.advance(Duration.ofMinutes(1));
            }
        }
    }

    private record Space(long compactionGoal, String fullestMember) implements SpaceLeft {}

    private void compact(Duration minAge, boolean leader) {
        NodeConfig.Retention policy = new NodeConfig.Retention(100, minAge, Duration.ofSeconds(1));
        log.leader = leader;
        try (CompactionTask retention = new CompactionTask(
                SystemScheduler.INSTANCE, log, store, policy, new Space(compactionGoal, "n2"), metrics)) {
            retention.compact().join();
        }
    }
}
