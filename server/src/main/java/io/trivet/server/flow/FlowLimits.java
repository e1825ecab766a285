package io.trivet.server.flow;

import io.trivet.server.config.MemoryBudget;
import java.time.Duration;

/** The sizes and times of flow control that are not settings. Sizes are in bytes. */
public final class FlowLimits {
    /**
     * Bodies and responses up to this length may use the reserve. A connection has made progress when it has
     * transferred this much.
     */
    public static final int SMALL_BYTES = 64 << 10;

    /** Responses that cannot be regenerated may fill their pool to this multiple of its limit. */
    static final int OVERDRAFT_FACTOR = 2;

    /** The memory of a request without its body. It also covers a response of up to this length. */
    public static final int REQUEST_BYTES = 4 << 10;

    /** A body is in memory twice: as received, and decoded. */
    static final int BODY_COPIES = 2;

    /** The head of a request is in memory as received, as Undertow has parsed it, and as keys and ranges. */
    private static final int HEAD_COPIES = 4;

    /**
     * The memory that Undertow holds for an HTTP/2 response that waits for its client: a buffer for a frame, and one
     * for its header.
     */
    public static final int FRAME_BUFFER_BYTES = 32 << 10;

    public static final int CONNECTION_BYTES = 4 << 10;

    /** The further memory of a connection with TLS, without the records that it buffers: its keys and its session. */
    public static final int TLS_BYTES = 8 << 10;

    /** The memory of a watch of one key, prefix or range, without its bytes. */
    private static final int WATCH_BYTES = 1_500;

    /** The memory of each further key or prefix of a watch: in its own set, in the index of all watches, and as a range. */
    private static final int WATCHED_KEY_BYTES = 400;

    /** A watch holds its keys twice: as the client sent them, and in the form used for matching. */
    private static final int WATCHED_KEY_COPIES = 2;

    /** The memory of a stream's message without its bytes, until its response is sent. A renewal in flight takes most. */
    private static final int MESSAGE_BYTES = 1_600;

    /** The memory overhead of each key of a sorted range. */
    public static final int SORTED_KEY_BYTES = 24;

    /** How many requests a client may have open on one connection. Each watch of a gRPC client may be one. */
    public static final int MAX_STREAMS = 10_000;

    /** A connection is not read while more frames wait for its socket. Responses stay below that by their memory, and floods of pings do not. */
    public static final int MAX_QUEUED_FRAMES = 4_096;

    /** How much of a body an HTTP/2 client may send before the body has its reservation. */
    public static final int STREAM_WINDOW_BYTES = 16 << 10;

    /** The stream window while a body on the same connection waits: enough to send a length, or a renewal. */
    public static final int NARROW_WINDOW_BYTES = 1 << 10;

    /** How much an HTTP/2 client may have in flight over all streams. */
    public static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    /** How much work one source may give an I/O thread between two polls of its sockets. */
    public static final int TURN_BYTES = 1 << 20;

    /** The cost of an HTTP/2 frame toward {@link #TURN_BYTES}, in addition to its length. */
    public static final int FRAME_COST = 2 << 10;

    /** The cost of a new connection toward {@link #TURN_BYTES}. */
    public static final int ACCEPT_COST = 16 << 10;

    /** A part of a long response is about this long, or as long as the record in it. */
    public static final int PART_BYTES = 128 << 10;

    /** A read that loads more is repeated on the threads for large reads. */
    public static final int READ_BYTES = 256 << 10;

    /** A longer range or revision is not held in memory as a whole, as hundreds of clients may leave it unread. */
    public static final int WHOLE_BYTES = 512 << 10;

    /**
     * The longest page of a scan. A long range reads this much before its parts take turns, without counting as a large
     * read.
     */
    public static final int PAGE_BYTES = 1 << 20;

    /**
     * The memory of a large result until it becomes a response: a page of records, and its copies while it is encoded.
     */
    public static final int RESULT_BYTES = 8 << 20;

    /** A connection has stalled if it makes no progress for this long, which is less than the default timeout of etcd's clients. */
    static final Duration STALL_TIME = Duration.ofSeconds(4);

    /** A connection's time is counted in ticks of this length, so a pause of the node does not count against it. */
    static final Duration TICK = Duration.ofMillis(500);

    /**
     * How long memory is kept for an idle client: a part of a list, which can be regenerated, or room for a body that
     * others need.
     */
    public static final Duration KEEP_PART = Duration.ofMillis(200);

    /**
     * How long memory that only saves work is kept: for a message that a stream has to read again, or the values of a
     * sorted range.
     */
    public static final Duration KEEP_RESERVATION = Duration.ofSeconds(1);

    /**
     * The minimum rate in bytes per second. A list or backup that is read more slowly is aborted, as it keeps old data
     * on the disk.
     */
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

    static boolean isSmall(long bodyBytes) {
        return bodyBytes <= SMALL_BYTES;
    }

    /**
     * Returns the memory that a request with a head of this length needs beyond {@link #REQUEST_BYTES}. That is 0
     * unless its keys or headers are long.
     */
    public static long headBytes(int length) {
        return Math.max(0, (long) HEAD_COPIES * length - REQUEST_BYTES);
    }

    /** Returns the memory of a watch of this number of keys, prefixes and ranges, whose bounds have this total length. */
    public static long watchBytes(int keys, long boundBytes) {
        return WATCH_BYTES + (keys - 1L) * WATCHED_KEY_BYTES + WATCHED_KEY_COPIES * boundBytes;
    }

    /** Returns the memory of a stream's message of this length, until its response is sent. */
    public static long messageBytes(int length) {
        return MESSAGE_BYTES + (long) BODY_COPIES * length;
    }

    /** Returns the memory of the ranges for prefixes of this total length, each of which has two bounds. */
    public static long rangeBytes(long prefixBytes) {
        return 2 * prefixBytes;
    }

    /** Returns the memory of a decoded transaction with this number of comparisons and operations. */
    static long transactionBytes(long parts) {
        return Math.max(0, parts * MemoryBudget.TRANSACTION_PART_BYTES - REQUEST_BYTES);
    }

    /** Returns the memory of a request with a body of this length. */
    static long requestBytes(long bodyBytes) {
        return REQUEST_BYTES + BODY_COPIES * bodyBytes;
    }
}
