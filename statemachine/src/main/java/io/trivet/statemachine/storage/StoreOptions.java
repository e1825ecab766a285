package io.trivet.statemachine.storage;

/**
 * How much memory a store may use, and how many files.
 *
 * @param blockCacheBytes bytes of the cache of table blocks, indexes and filters; above 0
 * @param rowCacheBytes bytes of the cache of short rows; above 0
 * @param valueCacheBytes bytes of the cache of long values; 0 for none
 * @param writeBufferBytes bytes of changes held in memory before they are flushed to table files; above 0. While a
 *     flush runs, as much again may be in use.
 * @param openFiles how many files it keeps open; RocksDB takes 20 at least. Those that are being read stay open beyond it.
 */
public record StoreOptions(
        long blockCacheBytes, long rowCacheBytes, long valueCacheBytes, long writeBufferBytes, int openFiles) {
    private static final int OPEN_FILES = 512;

    public StoreOptions {
        if (blockCacheBytes <= 0
                || rowCacheBytes <= 0
                || valueCacheBytes < 0
                || writeBufferBytes <= 0
                || openFiles <= 0) {
            throw new IllegalArgumentException("sizes must be above 0");
        }
    }

    /** Creates options with 512 open files, and a value cache as large as the row cache. */
    public StoreOptions(long blockCacheBytes, long rowCacheBytes, long writeBufferBytes) {
        this(blockCacheBytes, rowCacheBytes, rowCacheBytes, writeBufferBytes, OPEN_FILES);
    }
}
