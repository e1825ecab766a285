package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.raft.write.TestQueue.Sent;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The queue in front of a model of a cluster, on a manual clock. The model has a network, and a disk that syncs all that
 * has arrived during its last sync. Times are in milliseconds.
 */
class WriteQueueDistanceTest extends WriteQueueFixture {
    private static final int WRITES = 1_500;
    private static final double MILLIS = 1e6;

    private final Random random = new Random(1);
    private final DoubleSummaryStatistics latencies = new DoubleSummaryStatistics();
    private final IntSummaryStatistics batchSizes = new IntSummaryStatistics();
    private double network;
    private double sync;
    private double syncBegins;

    private void start(boolean leads, double roundTrip, double syncMillis) {
        node.elect(leads ? SELF : OTHER);
        node.roundTrip.record((long) (roundTrip * MILLIS));
        network = (leads ? 1 : 2) * roundTrip;
        sync = syncMillis;
        syncBegins = now() - sync;
        node.onSent = this::replicate;
    }

    private void replicate(Sent batch) {
        if (syncBegins < now()) {
            syncBegins = Math.max(now(), syncBegins + sync);
        }
        batchSizes.accept(batch.writes().size());
        after(syncBegins + sync + network - now(), batch::end);
    }

    private double now() {
        return node.clock.nanoTime() / MILLIS;
    }

    private void after(double millis, Runnable task) {
        node.clock.at(node.clock.nanoTime() + (long) (millis * MILLIS), task);
    }

    private void write(Write write, Runnable then) {
        double begun = now();
        propose(write).thenRun(() -> {
            latencies.accept(now() - begun);
            then.run();
        });
    }

    private void arriveAtRandom(double perSecond, Supplier<Write> writes) {
        for (int i = 0; i < WRITES; i++) {
            pass(Duration.ofNanos((long) (random.nextExponential() * 1e9 / perSecond)));
            write(writes.get(), () -> {});
        }
        pass(Duration.ofSeconds(1));
        assertEquals(WRITES, latencies.getCount());
    }

    private void writeInALoop() {
        after(0.1 + 0.5 * random.nextDouble(), () -> write(put(1), this::writeInALoop));
    }

    private void assertMeanLatencyBelow(double millis) {
        assertTrue(latencies.getAverage() < millis, () -> "expected under " + millis + ": " + latencies);
    }

    /** A busy disk costs half a sync on average, with any queue. */
    private double bestLatency() {
        return network + 1.5 * sync;
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 400", "1, 5, 400", "20, 2, 180", "20, 5, 160", "60, 1, 65", "60, 5, 60"})
    void when_severalWritesArriveInEachRoundTrip_then_noneWaitsForAnother(
            double roundTrip, double sync, int perSecond) {
        start(true, roundTrip, sync);
        arriveAtRandom(perSecond, () -> put(1));
        assertMeanLatencyBelow(1.01 * bestLatency());
    }

    @ParameterizedTest
    @ValueSource(strings = {"set", "renewal", "solitary"})
    void when_theyArriveOnAFollower_then_noneWaitsForAnother(String kind) {
        start(false, 20, 2);
        arriveAtRandom(180, () -> switch (kind) {
            case "set" -> put(1);
            case "renewal" -> new Write(new Command.RenewLease(7));
            default -> new Write(new Command.Compact(1));
        });
        assertMeanLatencyBelow(1.01 * bestLatency());
    }

    @ParameterizedTest
    @CsvSource({"true, 20", "true, 60", "false, 20", "false, 60"})
    void when_manyArriveFarFromTheQuorum_then_theyShareBatches_butDoNotWaitForTheNetwork(
            boolean leads, double roundTrip) {
        start(leads, roundTrip, 2);
        arriveAtRandom(2_000, () -> put(1));
        assertMeanLatencyBelow(1.15 * bestLatency());
        assertTrue(batchSizes.getAverage() > 2, batchSizes::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 32})
    void when_clientsWriteInALoopOnASlowDisk_then_allShareEachSync(int clients) {
        start(true, 0.2, 10);
        for (int client = 0; client < clients; client++) {
            after(client * 20.0 / clients, this::writeInALoop);
        }
        pass(Duration.ofSeconds(3));
        assertMeanLatencyBelow(1.25 * sync);
    }

    @Test
    void when_theLeaderHangs_then_renewalsTakeNoOtherWritesToIt() {
        node.elect(OTHER);
        for (int i = 1; i <= 120; i++) {
            propose(put(1));
            if (i % 10 == 0) {
                propose(new Write(new Command.RenewLease(7)));
            }
            pass(Duration.ofMillis(10));
        }
        assertEquals("[1] ".repeat(6) + "[-1] ".repeat(12), batches() + " ");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_theLeaderHangs_then_itIsSentWritesOnlyUntilItsResponseIsOverdue(boolean leads) {
        start(leads, 1, 1);
        arriveAtRandom(100, () -> put(1));
        node.onSent = batch -> {};
        sent.clear();
        for (int write = 0; write < 100; write++) {
            propose(put(1));
            pass(Duration.ofMillis(10));
        }
        assertEquals(6, sent.size());
    }

    /** A stall this short earns no grace period, so a lease would expire if its renewal waited for the end. */
    @ParameterizedTest
    @ValueSource(ints = {5, 20})
    void when_theDisksStallUnderLoad_then_renewalsStillReachTheLog(int roundTrip) {
        start(true, roundTrip, 0.5);
        after(200, () -> node.onSent = batch -> {});
        for (int i = 0; i < 700; i++) {
            pass(Duration.ofNanos((long) (random.nextExponential() * MILLIS / 2)));
            propose(put(1));
        }
        for (int renewal = 0; renewal < 20; renewal++) {
            sent.clear();
            propose(new Write(new Command.RenewLease(7)));
            pass(Duration.ofMillis(100));
            assertTrue(sent.stream().anyMatch(batch -> batch.numbers().contains(-1)), "renewal " + renewal);
        }
    }
}
