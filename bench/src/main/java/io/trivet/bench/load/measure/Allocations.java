package io.trivet.bench.load.measure;

/** Counts the bytes that a server has allocated on its managed heap. Native memory, such as RocksDB's, is not included. */
public interface Allocations extends AutoCloseable {
    /** The bytes since the process started. Reading them allocates some too. */
    long bytes();

    @Override
    void close();
}
