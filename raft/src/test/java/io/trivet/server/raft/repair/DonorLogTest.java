package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.log.RecordSource;
import io.trivet.server.raft.peer.FetchWindow;
import io.trivet.server.raft.peer.PlayedLink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member sends its log over a {@link PlayedLink}. */
class DonorLogTest {
    private static final int MIB = 1 << 20;

    private final ManualScheduler clock = new ManualScheduler();
    private final PlayedLink link = new PlayedLink(clock, Duration.ofMillis(60), 1_000_000_000);

    /** The records from index 1 on; null for a corrupt one. */
    private final List<byte[]> records = new ArrayList<>();

    private final RecordSource source =
            index -> index < 1 || index > records.size() ? null : records.get((int) index - 1);
    private long bytes;
    private long stallsFrom = Long.MAX_VALUE;

    /** Adds records that share a few arrays. Their number is prime, so that a wrong index is unlikely to give the right one. */
    private void add(int count, int size) {
        byte[][] some = new byte[Math.min(count, 13)][size];
        for (int i = 0; i < count; i++) {
            records.add(some[i % some.length]);
            bytes += size;
        }
    }

    private CompletableFuture<List<byte[]>> send(long from, Duration timeout) {
        try {
            List<byte[]> batch = source.read(from, MIB);
            long size = batch.stream().mapToLong(record -> record.length).sum();
            return from >= stallsFrom ? link.never() : link.respond(batch, size, timeout);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private DonorLog log() {
        return new DonorLog(new FetchWindow(clock, Duration.ofSeconds(30)), records.size(), this::send);
    }

    /** Reads as {@link LogCopy} does, and returns the index of the last record. */
    private long copy(DonorLog log, long from) throws Exception {
        long at = from;
        while (at < records.size()) {
            List<byte[]> batch = log.read(at);
            for (int i = 0; i < batch.size(); i++) {
                assertSame(source.read(at + i), batch.get(i));
            }
            if (batch.size() < 2) {
                break;
            }
            at += batch.size() - 1;
        }
        return at;
    }

    @Test
    void when_theMemberIsFar_then_severalBatchesAreInFlight_andLittleIsSentTwice() throws Exception {
        add(10_000, 10_000);

        assertEquals(records.size(), copy(log(), 1));

        assertEquals(8, link.mostInFlight());
        assertTrue(link.sentBytes() < bytes * 1.2, () -> link.sentBytes() + " bytes were sent of " + bytes);
    }

    /** A second batch would pass the timeout on the slowest, and delay heartbeats on the others. */
    @ParameterizedTest
    @ValueSource(ints = {50_000, 1_000_000, 10_000_000})
    void when_theLinkIsSlow_then_oneBatchIsInFlight(int bytesPerSecond) throws Exception {
        link.setRate(bytesPerSecond);
        add(600, 10_000);

        assertEquals(records.size(), copy(log(), 1));

        assertEquals(1, link.mostInFlight());
    }

    @Test
    void when_theSizesOfRecordsChange_then_noneIsMissed() throws Exception {
        for (int size : new int[] {1000, 300_000, 5000, 2 * MIB, 100_000, 500, 40_000}) {
            add(20 * MIB / size, size);
        }

        assertEquals(records.size(), copy(log(), 1));

        assertTrue(link.sentBytes() < bytes * 2, () -> link.sentBytes() + " bytes were sent of " + bytes);
    }

    @Test
    void when_aRecordIsCorrupt_then_theCopyStopsBeforeIt_andGoesOnAfterIt() throws Exception {
        add(4000, 10_000);
        records.set(2999, null);
        DonorLog log = log();

        assertEquals(2999, copy(log, 1));
        assertEquals(records.size(), copy(log, 3001));
        assertEquals(2999, copy(log, 1));
    }

    /** Only the last batch before it is short. */
    @Test
    void when_aCorruptRecordCutsABatchShort_then_noMoreAreInFlight() throws Exception {
        add(4000, 10_000);
        for (int corrupt = 3000; corrupt < 3100; corrupt += 10) {
            byte[] intact = records.set(corrupt, null);
            assertEquals(corrupt, copy(log(), 1));
            records.set(corrupt, intact);
            clock.advance(Duration.ofSeconds(1));
        }

        assertEquals(8, link.mostInFlight());
    }

    /** A {@link LogCopy} asks its first source for each batch, and then the next. */
    @Test
    void when_theMemberHasStalled_then_itIsNotWaitedForAgain() throws Exception {
        add(4000, 10_000);
        stallsFrom = 3000;
        DonorLog log = log();
        long reached = copy(log, 1);
        long stalledAt = clock.nanoTime();

        assertEquals(List.of(), log.read(reached + 100));

        assertEquals(stalledAt, clock.nanoTime());
    }

    @Test
    void when_theMemberStalls_then_theReadIsEmpty() throws Exception {
        add(4000, 10_000);
        stallsFrom = 3000;

        long reached = copy(log(), 1);

        assertTrue(3000 <= reached && reached < 3200, () -> "the copy has reached " + reached);
    }
}
