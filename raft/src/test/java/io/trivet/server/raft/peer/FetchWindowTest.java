package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.raft.peer.FetchWindow.Piece;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times are those of a {@link PlayedLink}. */
class FetchWindowTest {
    private static final int MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ManualScheduler clock = new ManualScheduler();
    private final FetchWindow window = new FetchWindow(clock, TIMEOUT);
    private final Queue<Piece<Integer>> inFlight = new ArrayDeque<>();
    private PlayedLink link;
    private long heldBytes;
    private long mostHeldBytes;

    private void connect(int roundTripMillis, long bytesPerSecond) throws Exception {
        link = new PlayedLink(clock, Duration.ofMillis(roundTripMillis), bytesPerSecond);
        window.request(0, timeout -> link.respond(0, 0, timeout)).take();
    }

    /** Takes a number of bytes, and leaves the window full. */
    private void fetch(long bytes, int largestPiece) throws Exception {
        for (long left = bytes; left > 0; ) {
            int size = Math.min(window.pieceBytes(), largestPiece);
            while (window.hasRoom(size)) {
                inFlight.add(window.request(size, timeout -> link.respond(size, size, timeout)));
                heldBytes += size;
            }
            mostHeldBytes = Math.max(mostHeldBytes, heldBytes);
            int taken = inFlight.remove().take();
            heldBytes -= taken;
            left -= taken;
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 125000", "20, 125000", "60, 100000", "20, 50000", "20, 12500", "300, 12500", "20, 1000", "60, 250"})
    void when_aLinkHasAnyLengthAndRate_then_itIsFull_andHeartbeatsPass(int roundTripMillis, long kilobytesPerSecond)
            throws Exception {
        long rate = kilobytesPerSecond * 1000;
        connect(roundTripMillis, rate);
        long begun = clock.nanoTime();

        fetch(30 * rate, MIB);

        double used = 30e9 / (clock.nanoTime() - begun);
        assertTrue(used > 0.85, () -> used + " of the link was used");
        assertTrue(link.longestQueue().toMillis() < 600, link.longestQueue()::toString);
    }

    /** Entries for other members may share the link. */
    @Test
    void when_theMemberIsNear_then_onlyOneMebibyteIsInFlight() throws Exception {
        connect(1, 125_000_000);
        fetch(100 * MIB, MIB);
        assertEquals(MIB, mostHeldBytes);
    }

    @Test
    void when_theLinkCouldCarryMore_then_memoryIsBounded() throws Exception {
        connect(200, 1_000_000_000);
        fetch(200 * MIB, MIB);
        assertEquals(8 * MIB, mostHeldBytes);
    }

    @Test
    void when_smallFilesArriveQuickly_then_aLargeOneDoesNotFloodTheLink() throws Exception {
        connect(100, 4_000_000);
        fetch(10 * MIB, 8 << 10);
        assertEquals(32, link.mostInFlight());

        fetch(10 * MIB, MIB);

        assertTrue(link.longestQueue().toMillis() < 600, link.longestQueue()::toString);
    }

    @Test
    void when_theLinkBecomesSlowUnderAFullWindow_then_nothingTimesOut_andTheWindowShrinks() throws Exception {
        connect(60, 200_000_000);
        fetch(100 * MIB, MIB);
        link.setRate(200_000);

        fetch(40 * MIB, MIB);

        assertTrue(link.longestQueue().compareTo(TIMEOUT) > 0, link.longestQueue()::toString);
        assertTrue(heldBytes < 200_000 / 2, () -> heldBytes + " bytes are in flight");
    }

    /** The member verifies a file before it sends its first piece. */
    @Test
    void when_laterPiecesArriveFirst_then_theTimeoutCountsFromTheLastOfThem() throws Exception {
        connect(0, MIB / 8);
        long begun = clock.nanoTime();
        Piece<Integer> first = window.request(MIB, timeout -> link.never());
        for (int i = 0; i < 3; i++) {
            window.request(MIB, timeout -> link.respond(MIB, MIB, timeout));
        }

        assertThrows(ExecutionException.class, first::take);

        assertEquals(TIMEOUT.plusSeconds(3 * 8), Duration.ofNanos(clock.nanoTime() - begun));
    }
}
