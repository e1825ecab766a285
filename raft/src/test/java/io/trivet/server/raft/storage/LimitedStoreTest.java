package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Inodes;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class LimitedStoreTest {
    private static final int MIB = 1 << 20;

    @TempDir
    private Path temporary;

    private final ManualScheduler clock = new ManualScheduler();
    private final PlayedDisk disk = new PlayedDisk();
    private NodeConfig config;

    @AutoClose
    private DataDirectory folder;

    @BeforeEach
    void lock() throws Exception {
        config = ConfigLoader.load(null, List.of("data_dir=" + temporary.resolve("data")));
        folder = DataDirectory.open(config);
        disk.totalBytes = 40 * MIB;
        disk.freeBytes = 3 * MIB;
    }

    @Test
    void when_raftDoesNotRun_then_aShortageIsKnown() {
        try (LimitedStore limited = open()) {
            assertFalse(limited.space().shortage().isEmpty(), "before the start");
            new RaftStorage(
                            clock,
                            limited.space(),
                            folder.raft(),
                            limited.store(),
                            new DiskHealth(clock),
                            new Metrics())
                    .close();
            disk.freeBytes = 30 * MIB;
            clock.advance(Duration.ofSeconds(1));
            assertEquals("", limited.space().shortage(), "after the stop");
        }
    }

    @Test
    void when_aFlushDoesNotFit_then_aStopLeavesTheEntriesToTheLog() {
        try (LimitedStore limited = open()) {
            put(limited.store(), 1);
        }
        try (LimitedStore limited = open()) {
            put(limited.store(), 4 * MIB);
        }
        try (LimitedStore limited = open()) {
            assertEquals(1, limited.store().appliedIndex());
        }
    }

    @Test
    void when_aFlushDoesNotFit_then_aCheckpointIsRefused() {
        try (LimitedStore limited = open()) {
            put(limited.store(), 4 * MIB);
            assertThrows(StoreException.class, () -> limited.store().checkpoint(temporary.resolve("backup")));
            disk.freeBytes = 10 * MIB;
            limited.store().checkpoint(temporary.resolve("backup"));
        }
    }

    /** RocksDB stops all writes at 36 new tables, and a database that is opened anew does not know of the shortage. */
    @Test
    void when_tablesAwaitACompactionThatDoesNotFit_then_writesGoOnAfterAStartAndASnapshot() throws Exception {
        disk.inodes = new Inodes(10_000, 0);
        try (LimitedStore limited = open()) {
            for (int i = 0; i < 37; i++) {
                put(limited.store(), 1);
                limited.store().flush();
            }
        }
        try (LimitedStore limited = open()) {
            Store store = limited.store();
            assertFalse(store.figures().writesStopped());
            store.checkpoint(temporary.resolve("snapshot"));
            store.replaceWith(temporary.resolve("snapshot"));
            FutureTask<Void> write = new FutureTask<>(() -> put(store, 1), null);
            new Thread(write, "apply").start();
            clock.advance(Duration.ofSeconds(1));
            write.get(1, TimeUnit.MINUTES);
            assertTrue(store.files().size() > 3 * 36, "nothing was compacted");
        }
    }

    private LimitedStore open() {
        return LimitedStore.open(clock, config, folder, new StoreOptions(MIB, MIB, 16 * MIB), disk);
    }

    private static void put(Store store, int bytes) {
        Command put = new Command.Put(new byte[] {1}, new byte[bytes], "", Condition.ALWAYS);
        ByteBuffer data = ByteBuffer.wrap(ProposalCodec.encode(new Proposal(1, put)));
        store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, data)));
    }
}
