package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.server.raft.storage.PlayedLog;
import io.trivet.statemachine.ChangeListener;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitProbeTest implements ChangeListener {
    private final ManualScheduler clock = new ManualScheduler();
    private final List<Consumer<Result>> questions = new ArrayList<>();
    private final PlayedLog log = new PlayedLog();
    private boolean isAwaiting = true;
    private final PlayedNode node = new PlayedNode(new Address("127.0.0.1", 1));
    private Store store;
    private CommitProbe probe;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        store.listen(this);

        ReadBarrier barrier = new ReadBarrier(clock, questions::add, Runnable::run);
        probe = new CommitProbe(node, store, log, barrier, Duration.ofSeconds(1), clock.timer("test"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    public boolean isAwaiting() {
        return isAwaiting;
    }

    @Override
    public void changed(List<KeyChange> changes) {}

    @Override
    public void replaced() {}

    /** How often the leader was asked, a moment later. */
    private int asked() {
        clock.advance(Duration.ofMillis(1));
        return questions.size();
    }

    @Test
    void when_nothingTellsThatEntriesAreCommitted_then_theLeaderIsAsked_untilTheyAre() {
        probe.synced(5);
        assertEquals(1, asked());
        probe.synced(7);
        assertEquals(1, asked(), "one question at a time");
        log.commitIndex = 5;
        questions.get(0).accept(Result.CONFIRMED);
        assertEquals(2, asked(), "of the entries that have come meanwhile");
        log.commitIndex = 7;
        questions.get(1).accept(Result.CONFIRMED);
        assertEquals(2, asked());
    }

    @Test
    void when_furtherEntriesBringTheCommitIndex_orNobodyWaits_then_theLeaderIsNotAsked() {
        probe.synced(5);
        log.commitIndex = 5;
        assertEquals(0, asked());
        isAwaiting = false;
        probe.synced(6);
        assertEquals(0, asked());

        isAwaiting = true;
        node.leads = true;
        probe.synced(7);
        assertEquals(0, asked());
    }

    @Test
    void when_theLeaderDoesNotAnswer_then_theNextEntriesBeginAnew() {
        probe.synced(5);
        assertEquals(1, asked());
        questions.get(0).accept(Result.NO_LEADER);
        assertEquals(1, asked());
        probe.synced(6);
        assertEquals(2, asked());
    }
}
