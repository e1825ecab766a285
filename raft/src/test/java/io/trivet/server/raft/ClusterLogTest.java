package io.trivet.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.raft.level.LevelGate;
import io.trivet.server.raft.storage.PlayedLog;
import io.trivet.server.raft.write.TestQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterLogTest {
    private final PlayedLog disk = new PlayedLog();

    @Test
    @Tag("gate")
    void when_aWriteIsDone_then_itsRequestKnowsWhatItHasWaitedFor(@TempDir Path folder) {
        try (TestQueue node = new TestQueue(folder)) {
            node.apply(List.of(TestQueue.put(0)));
            node.elect(TestQueue.SELF);
            assertEquals(Map.of(Wait.DISK, 3L, Wait.MAJORITY, 7L), waits(node, () -> disk.writingNanos += 3));
            node.elect(TestQueue.OTHER);
            assertEquals(Map.of(Wait.LEADER, 10L), waits(node, () -> disk.writingNanos += 3));
            node.elect(null);
            assertEquals(Map.of(Wait.LEADER, 10L), waits(node, () -> node.elect(TestQueue.OTHER)));
        }
    }

    /** Of a write that takes 10 ns. */
    private Map<Wait, Long> waits(TestQueue node, Runnable meanwhile) {
        ClusterLog log = new ClusterLog(node.clock, new LevelGate(null, null), node.queue, null, null, disk);
        TimedRequest request = new TimedRequest(node.clock, Runnable::run, 0);
        log.propose(TestQueue.put(1), node.in(Duration.ofSeconds(1)), request);
        node.clock.advance(Duration.ofNanos(10));
        meanwhile.run();
        node.sent.remove(0).end();
        return request.waits();
    }
}
