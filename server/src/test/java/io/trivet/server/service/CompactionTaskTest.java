package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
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

    private record Space(long compactionGoal, String fullestMember) implements SpaceLeft {}

    private void compact(Duration minAge, boolean leader) {
        NodeConfig.Retention policy = new NodeConfig.Retention(100, minAge, Duration.ofSeconds(1));
        log.leader = leader;
        try (CompactionTask retention =
                new CompactionTask(SystemScheduler.INSTANCE, log, store, policy, new Space(compactionGoal, "n2"))) {
            retention.compact().join();
        }
    }
}
