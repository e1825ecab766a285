package io.trivet.server.config;

import java.util.Objects;
import java.util.Optional;

/**
 * Divides a node's heap among all parts whose memory grows with the load. No other class asks how large the heap is. An idle node and the Raft
 * log come first. The rest is split by the percentages below, which add up to 100. Thread-safe.
 */
public final class MemoryBudget {
    /** The approximate memory of a comparison or an operation while its transaction is decoded and applied. */
    public static final int TRANSACTION_PART_BYTES = 1 << 10;

    /** The reserve of a pool, quota or queue, which large users cannot fill, is its limit divided by this number. */
    public static final int RESERVE_DIVISOR = 8;

    private static final long MIB = 1 << 20;

    /** What an idle node needs, with headroom for the garbage collector. */
    private static final long BASE_BYTES = 32 * MIB;

    /** This share counts twice: once for requests, and once for responses. */
    private static final int TRANSFERS = 15;

    private static final int LASTING = 40;
    private static final int BUFFERS = 8;
    private static final int SORTS = 9;
    private static final int RESULTS = 5;
    private static final int CHANGES = 7;
    private static final int CACHE_INDEX = 1;

    /**
     * Long-lived objects have priority. They may grow to this percentage, and the {@link #YIELDING} shares shrink by
     * the excess.
     */
    private static final int MAX_LASTING = 77;

    private static final int YIELDING = 2 * TRANSFERS + BUFFERS + SORTS;

    /** A single sort, result or transaction may take this percentage, although that exceeds its share. */
    private static final int LARGEST_SORT = 15;

    private static final int LARGEST_RESULT = 7;
    private static final int LARGEST_TRANSACTION = 50;

    private final long heap;
    private final long direct;
    private final long maxInflightBytes;

    /**
     * @param heap in bytes
     * @param direct how much direct memory the row cache leaves
     * @param maxInflightBytes {@code limits.max_inflight_bytes}
     */
    MemoryBudget(long heap, long direct, long maxInflightBytes) {
        this.heap = heap;
        this.direct = direct;
        this.maxInflightBytes = maxInflightBytes;
    }

    /** The budget of a node that gets one of {@code shares} equal parts of this JVM's memory. */
    public static MemoryBudget of(NodeConfig config, int shares) {
        long total = Runtime.getRuntime().maxMemory();
        long direct = Math.max(
                0, DirectMemory.limit(total) / shares - config.storage().rowCacheBytes());
        return new MemoryBudget(total / shares, direct, config.limits().maxInflightBytes());
    }

    /** The budget for a heap of this size, and as much direct memory. */
    public static MemoryBudget ofHeap(long bytes) {
        return new MemoryBudget(bytes, bytes, Long.MAX_VALUE);
    }

    private long share(int percent) {
        return (heap - Math.min(BASE_BYTES, heap / 3) - raftLogBytes()) / 100 * percent;
    }

    /** Computes one of the {@link #YIELDING} shares, reduced by the excess of long-lived objects. */
    private long share(int percent, long lasting) {
        long taken = Math.min(lasting, maxLastingBytes()) - lastingBytes();
        return share(percent) - Math.max(0, taken) / YIELDING * percent;
    }

    /** The memory for log entries that are not applied yet. */
    public long raftLogBytes() {
        return Math.min(Math.max(16 * MIB, heap / 16), Math.min(256 * MIB, heap / 4));
    }

    /** The memory for requests in flight, with their bodies and writes. Unread responses get as much. */
    public long transferBytes() {
        return transferBytes(0);
    }

    /** @param lasting the memory that connections, streams, watches and waiters take now */
    public long transferBytes(long lasting) {
        return Math.min(maxInflightBytes, share(TRANSFERS, lasting));
    }

    /** The memory that buffers the received bytes of requests that wait for {@link #transferBytes}. */
    public long bufferBytes(long lasting) {
        return Math.min(maxInflightBytes, share(BUFFERS, lasting));
    }

    /** The memory for sorted ranges and usage scans. */
    public long sortBytes(long lasting) {
        return share(SORTS, lasting);
    }

    /** The memory that connections, streams, watches and waiters may take before other shares shrink. */
    public long lastingBytes() {
        return share(LASTING);
    }

    public long maxLastingBytes() {
        return share(MAX_LASTING);
    }

    public long largestSortBytes() {
        return share(LARGEST_SORT);
    }

    public long largestResultBytes() {
        return share(LARGEST_RESULT);
    }

    /** How many comparisons and operations one transaction may have in all. */
    public long maxTransactionParts() {
        return share(LARGEST_TRANSACTION) / TRANSACTION_PART_BYTES;
    }

    /** The memory for large results, until they are encoded as responses. */
    public long resultBytes() {
        return share(RESULTS);
    }

    /** The memory for changes that watches have not consumed yet. */
    public long changeBytes() {
        return share(CHANGES);
    }

    /**
     * The maximum direct memory for the value cache, whose index takes a 64th of that on the heap. Most direct memory
     * is left to connections.
     */
    public long valueCacheBytes() {
        return Math.min(direct / 6, 64 * share(CACHE_INDEX));
    }

    /** Direct memory for the parts of long ranges. */
    public long keptPartBytes() {
        return Math.min(maxInflightBytes, Math.min(heap / 16, direct / 8));
    }

    /** Whether {@code limits.max_inflight_bytes} has its default. */
    public boolean hasDefaultLimit() {
        Setting<Long> setting = Settings.MAX_INFLIGHT_BYTES;
        return Objects.equals(maxInflightBytes, setting.type().parse(setting.defaultValue()));
    }

    /** Explains why the heap cannot provide all of {@code limits.max_inflight_bytes}; empty if it can. */
    public Optional<String> shortfall() {
        if (transferBytes() == maxInflightBytes) {
            return Optional.empty();
        }
        long needed = Math.max(128, maxInflightBytes * 7 / MIB + 64);
        while (ofHeap(needed * MIB / 30 * 29).transferBytes() < maxInflightBytes) { // a survivor space stays empty
            needed += 64;
        }
        return Optional.of("limits.max_inflight_bytes is " + maxInflightBytes / MIB + " MiB, but a heap of "
                + heap / MIB + " MiB allows only " + transferBytes() / MIB + " MiB; for all of it, add -Xmx" + needed
                + "m to TRIVET_JAVA_OPTS");
    }
}
