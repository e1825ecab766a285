package io.trivet.server.flow;

import io.trivet.server.config.MemoryBudget;
import java.time.Duration;

/** The sizes and times of flow control that are not settings. Sizes are in bytes. */
public final class FlowLimits {
    /** Bodies and responses up to this length may use the reserve. A connection has made progress when it has moved as much. */
    public static final int SMALL_BYTES = 64 << 10;

    /** One part in so many of a pool or quota is its reserve. */
    static final int RESERVE_DIVISOR = 8;

    /** Responses that cannot be made again may fill their pool to this multiple of its limit. */
    static final int OVERDRAFT_FACTOR = 2;

    /** What a request takes beside its body. It covers a response of up to this length too. */
    public static final int REQUEST_BYTES = 4 << 10;

    /** A body is in memory as it has arrived, and as it is decoded. */
    static final int BODY_COPIES = 2;

    /** The head of a request is in memory as it has arrived, as Undertow has split it, and as keys and ranges. */
    private static final int HEAD_COPIES = 4;

    /** What Undertow holds for a response of HTTP/2 that waits for its client: a buffer for a frame, and one for its header. */
    public static final int FRAME_BUFFER_BYTES = 32 << 10;

    public static final int CONNECTION_BYTES = 4 << 10;

    /** What a watch takes beside its keys. */
    public static final int WATCH_BYTES = 1_500;

    /** What a key of a sorted range takes beside its bytes. */
    public static final int SORTED_KEY_BYTES = 24;

    /** How many requests a client may have open on one connection. Each watch of a gRPC client may be one. */
    public static final int MAX_STREAMS = 10_000;

    /** A connection is not read while more frames wait for its socket. Responses stay below that by their memory, and floods of pings do not. */
    public static final int MAX_QUEUED_FRAMES = 4_096;

    /** What a client of HTTP/2 may send of a body before that has its reservation. */
    public static final int STREAM_WINDOW_BYTES = 16 << 10;

    /** That window while a body of the same connection waits: enough to tell a length, and for a renewal. */
    public static final int NARROW_WINDOW_BYTES = 1 << 10;

    /** What a client of HTTP/2 may have in transit over all streams. */
    public static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    /** How much work one source may give an I/O thread between two polls of its sockets. */
    public static final int TURN_BYTES = 1 << 20;

    /** What a frame of HTTP/2 counts against a turn beside its length. */
    public static final int FRAME_COST = 2 << 10;

    /** What a new connection counts against a turn. */
    public static final int ACCEPT_COST = 16 << 10;

    /** A part of a long response is about this long, or as long as the record in it. */
    public static final int PART_BYTES = 128 << 10;

    /** A read that loads more is repeated on the threads for large reads. */
    public static final int READ_BYTES = 256 << 10;

    /** A range or revision that is longer is not in memory as a whole, as hundreds of clients may leave it unread. */
    public static final int WHOLE_BYTES = 512 << 10;

    /** The longest page of a scan. A long range reads as much before its parts take turns, and is no large read for that. */
    public static final int PAGE_BYTES = 1 << 20;

    /** What a large result takes until it is a response: a page of records, and its copies while it is encoded. */
    public static final int RESULT_BYTES = 8 << 20;

    /** A connection has stalled if it makes no progress for this long, which is less than the default timeout of etcd's clients. */
    static final Duration STALL_TIME = Duration.ofSeconds(4);

    /** A connection's time is counted in ticks of this length, so a pause of the node does not count against it. */
    static final Duration TICK = Duration.ofMillis(500);

    /** How long memory is kept for a client that moves nothing: a part of a list, which can be made again, or room for a body that others need. */
    public static final Duration KEEP_PART = Duration.ofMillis(200);

    /** How long memory is kept that only saves work: for a message that a stream has to read again, or the values of a sorted range. */
    public static final Duration KEEP_RESERVATION = Duration.ofSeconds(1);

    /** In bytes a second. A list or backup that is read more slowly is aborted, as it keeps old data on the disk. */
    public static final int MIN_RATE = 64 << 10;

    static {
        require(NARROW_WINDOW_BYTES < STREAM_WINDOW_BYTES && STREAM_WINDOW_BYTES <= SMALL_BYTES);
        require(REQUEST_BYTES < SMALL_BYTES && SMALL_BYTES < PART_BYTES && PART_BYTES <= READ_BYTES);
        require(READ_BYTES < WHOLE_BYTES && WHOLE_BYTES + PART_BYTES <= PAGE_BYTES && PAGE_BYTES < RESULT_BYTES);
        require(READ_BYTES < TURN_BYTES && TURN_BYTES <= CONNECTION_WINDOW_BYTES / 2);
        require(TICK.multipliedBy(4).compareTo(STALL_TIME) <= 0);
        require(SMALL_BYTES / STALL_TIME.toSeconds() < MIN_RATE); // a list at that rate has not stalled
    }

    private FlowLimits() {}

    private static void require(boolean holds) {
        if (!holds) {
            throw new AssertionError("the limits of flow control contradict each other");
        }
    }

    /** What a request with a head of this length takes beyond {@link #REQUEST_BYTES}. That is nothing unless its keys or headers are long. */
    public static long headBytes(int length) {
        return Math.max(0, (long) HEAD_COPIES * length - REQUEST_BYTES);
    }

    /** Returns the memory of a decoded transaction with this number of comparisons and operations. */
    static long transactionBytes(long parts) {
        return Math.max(0, parts * MemoryBudget.TRANSACTION_PART_BYTES - REQUEST_BYTES);
    }

    /** What a request takes with a body of this length. */
    static long requestBytes(long bodyBytes) {
        return REQUEST_BYTES + BODY_COPIES * bodyBytes;
    }
}
