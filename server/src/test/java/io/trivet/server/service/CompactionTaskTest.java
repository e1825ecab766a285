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
    private static final long NO_ROOM = 0;

    @TempDir
    private Path folder;

    @AutoClose
    private Store store;

    private AppliedLog log;
    private boolean spaceIsTight;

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
            compact(Duration.ZERO, Long.MAX_VALUE, true);
            assertEquals(List.of(), logged.warningsOfThisThread());
        }

        openStore();
        assertEquals(0, store.compactedRevision());
        compact(Duration.ZERO, Long.MAX_VALUE, true);
        assertEquals(4_900, store.compactedRevision(), "it is compacted after the restart");
    }

    @Test
    void when_authenticationIsOn_then_itStillCompacts() {
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        log.apply(List.of(new Command.ChangeAccounts(store.accounts().revision(), new AccountChange.Enable(true))));
        compact(Duration.ZERO, Long.MAX_VALUE, true);
        assertEquals(4_900, store.compactedRevision());
    }

    @Test
    void when_revisionsAreYoung_then_theyAreKeptHoweverMany() {
        compact(Duration.ofMinutes(5), Long.MAX_VALUE, true);
        assertEquals(0, store.compactedRevision());
    }

    @Test
    void when_noAgeIsAsked_then_theirNumberCounts() {
        compact(Duration.ZERO, Long.MAX_VALUE, false);
        assertEquals(0, store.compactedRevision(), "only a leader compacts");
        compact(Duration.ZERO, Long.MAX_VALUE, true);
        assertEquals(4_900, store.compactedRevision());
    }

    @Test
    void when_diskHasLessRoomThanTheStoreTakes_then_theirNumberCounts() {
        compact(Duration.ofMinutes(5), NO_ROOM, true);
        assertEquals(4_900, store.compactedRevision());
    }

    /** Or what was deleted would keep its space as long as nobody can write. */
    @Test
    void when_thereIsHardlyAnySpace_then_nothingOfThePastIsKept() {
        spaceIsTight = true;
        compact(Duration.ofMinutes(5), Long.MAX_VALUE, true);
        assertEquals(5_000, store.compactedRevision());
    }

    private record Space(long freeBytes, boolean isSpaceTight) implements SpaceLeft {}

    private void compact(Duration minAge, long freeBytes, boolean leader) {
        NodeConfig.Retention policy = new NodeConfig.Retention(100, minAge, Duration.ofSeconds(1));
        log.leader = leader;
        try (CompactionTask retention =
                new CompactionTask(SystemScheduler.INSTANCE, log, store, policy, new Space(freeBytes, spaceIsTight))) {
            retention.compact().join();
        }
    }
}
