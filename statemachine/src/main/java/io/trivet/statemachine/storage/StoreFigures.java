package io.trivet.statemachine.storage;

/**
 * The sizes of the files and buffers of a {@code Store}, over all its families.
 *
 * @param memoryTableBytes bytes of changes in memory, those that are being flushed included
 * @param blockCacheBytes bytes of table blocks, indexes and filters in the cache
 * @param tableBytes bytes of the table files and blob files that make up the present state
 * @param compactionBytes bytes that RocksDB estimates it has to rewrite
 * @param runningFlushes flushes under way
 * @param runningCompactions compactions under way
 * @param writesStopped whether writes wait until a flush or a compaction has completed
 */
public record StoreFigures(
        long memoryTableBytes,
        long blockCacheBytes,
        long tableBytes,
        long compactionBytes,
        long runningFlushes,
        long runningCompactions,
        boolean writesStopped) {
    /** The files of a flush take some space even if they have hardly any rows. */
    private static final long FLUSH_OVERHEAD = 2 << 20;

    /** The maximum space that a flush needs. After a flush that does not fit, the store refuses all writes. */
    public long flushBytes() {
        return memoryTableBytes + FLUSH_OVERHEAD;
    }
}
