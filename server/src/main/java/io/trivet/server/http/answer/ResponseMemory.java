package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Throttle;
import io.trivet.server.http.connection.TransferMemory;
import io.trivet.server.http.connection.TransferMemory.Share;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one limit on what clients have not read yet, of all APIs. A response that finds no room first cuts off clients that have stalled. To stall
 * takes a while, so each kind of response leaves room for the more urgent kinds:
 *
 * <ol>
 *   <li>A large part of a stream or a long list can wait. It may fill half of the limit.
 *   <li>A large response is refused otherwise. It may fill seven eighths.
 *   <li>A short response may fill all of it.
 *   <li>The response to a write cannot be made again. It may fill twice the limit.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class ResponseMemory {
    /** Up to this length a response is sent in any case. It counts only while it takes buffers of HTTP/2: see {@link AnswerWriter}. */
    static final int TINY_BYTES = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(ResponseMemory.class);
    private static final int SHORT_BYTES = 64 << 10;

    private final TransferMemory memory;
    private final long limit;
    private final long largeLimit;
    private final Throttle warnings;

    /** @param limit in bytes */
    public ResponseMemory(Scheduler scheduler, long limit) {
        this.memory = TransferMemory.byProgress(scheduler, limit);
        this.limit = limit;
        this.largeLimit = limit - limit / 8;
        this.warnings = new Throttle(scheduler, Duration.ofMinutes(1));
    }

    /** The limit of a node, in bytes. A response takes several times its length while it is made. */
    public static long limit(long maxInflightBytes, long heapBytes) {
        return Math.min(maxInflightBytes, heapBytes / 8);
    }

    /** Whether a response of this length would get memory now. */
    public boolean hasRoom(long bytes) {
        return memory.reduceTo(others(bytes, largeLimit));
    }

    /** Whether what is left is for short responses alone. */
    public boolean isFull() {
        return !memory.reduceTo(largeLimit);
    }

    /** In bytes. */
    public long used() {
        return memory.used();
    }

    /**
     * Takes memory for a response. Returns null if there is no room.
     *
     * @param cutOff ends the response, later and on another thread
     */
    @Nullable Share tryTake(long bytes, Runnable cutOff) {
        return memory.tryTake(bytes, others(bytes, largeLimit), logged(cutOff));
    }

    /** The same for a part that can wait for room. */
    @Nullable Share tryTakeForPart(long bytes, Runnable cutOff) {
        return memory.tryTake(bytes, others(bytes, limit / 2), logged(cutOff));
    }

    /** The same for the response to a write that is done. */
    @Nullable Share tryTakeForWrite(long bytes, Runnable cutOff) {
        return memory.reduceTo(2 * limit) ? take(bytes, cutOff) : null;
    }

    /** Counts memory that is in use already. */
    Share take(long bytes, Runnable cutOff) {
        return memory.take(bytes, logged(cutOff));
    }

    /** How much the others may have. A response above its limit has its turn when they have little. */
    private long others(long bytes, long limitIfLarge) {
        return Math.max(limit / 8, (bytes <= SHORT_BYTES ? limit : limitIfLarge) - bytes);
    }

    private Runnable logged(Runnable cutOff) {
        return () -> {
            cutOff.run();
            if (warnings.admits()) {
                LOG.warn(
                        "unread responses fill their {} MiB, so clients that have stopped reading are disconnected;"
                                + " for more, raise limits.max_inflight_bytes and the heap",
                        limit >> 20);
            }
        };
    }
}
