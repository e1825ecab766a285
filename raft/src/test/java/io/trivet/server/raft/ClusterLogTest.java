package io.trivet.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.raft.level.LevelGate;
import io.trivet.server.raft.storage.PlayedLog;
import io.trivet.server.raft.storage.Stopwatch;
import io.trivet.server.raft.write.TestQueue;
import io.trivet.statemachine.outcome.Outcome;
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
            assertEquals(
                    Map.of(Wait.DISK, 3L, Wait.MAJORITY, 7L, Wait.STORE, 0L),
                    waits(node, () -> disk.writingNanos += 3));
            node.elect(TestQueue.OTHER);
            assertEquals(Map.of(Wait.LEADER, 10L), waits(node, () -> disk.writingNanos += 3));
            node.elect(null);
            assertEquals(Map.of(Wait.LEADER, 10L), waits(node, () -> node.elect(TestQueue.OTHER)));
        }
    }

    @Test
    @Tag("gate")
    void when_aWriteWaitsForTheStoreOrForSpace_then_itsRequestSaysSo_alsoIfItIsAborted(@TempDir Path folder) {
        try (TestQueue node = new TestQueue(folder)) {
            node.apply(List.of(TestQueue.put(0)));
            node.elect(TestQueue.SELF);
            Stopwatch applying = new Stopwatch(node.clock);
            TimedRequest request = new TimedRequest(node.clock, Runnable::run, node.clock.nanoTime());
            log(node, applying).propose(TestQueue.put(1), node.in(Duration.ofSeconds(1)), request);

            node.clock.advance(Duration.ofMillis(1));
            for (int report = 0; report < 2; report++) {
                applying.start();
                node.clock.advance(Duration.ofMillis(10));
            }
            applying.stop();
            node.sent.removeFirst().outcomes().complete(List.of(new Outcome.OutOfSpace(1, "")));
            node.clock.advance(Duration.ofMillis(50));
            request.end(71_000_000);

            assertEquals(
                    Map.of(Wait.MAJORITY, 1L, Wait.DISK, 0L, Wait.STORE, 20L, Wait.SPACE, 50L),
                    Maps.transformValues(request.waits(), nanos -> Math.round(nanos / 1e6)));
        }
    }

    private ClusterLog log(TestQueue node, Stopwatch applying) {
        return new ClusterLog(new LevelGate(null, null), node.queue, null, null, disk, applying);
    }

    /** Of a write that takes 10 ns. */
    private Map<Wait, Long> waits(TestQueue node, Runnable meanwhile) {
        ClusterLog log = log(node, new Stopwatch(node.clock));
        TimedRequest request = new TimedRequest(node.clock, Runnable::run, 0);
        log.propose(TestQueue.put(1), node.in(Duration.ofSeconds(1)), request);
        node.clock.advance(Duration.ofNanos(10));
        meanwhile.run();
        node.sent.remove(0).end();
        return request.waits();
    }
}
