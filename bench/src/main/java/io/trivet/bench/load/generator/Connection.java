package io.trivet.bench.load.generator;

import java.util.List;

/**
 * One client's connection to a system. It has one call in flight, and is used only on the event loop thread. A call
 * connects first if necessary, and is not retried unless the implementation says so. The arguments' arrays may change
 * once the response has arrived.
 */
public interface Connection {

    void get(byte[] key, ResponseListener listener);

    /** Writes a key unconditionally. */
    void set(byte[] key, byte[] value, ResponseListener listener);

    /**
     * Writes a key if its record still has the given revision.
     *
     * @param revision from an earlier response
     */
    default void compareAndSet(byte[] key, byte[] value, long revision, ResponseListener listener) {
        setAll(List.of(new Entry(key, value)), revision, listener);
    }

    /**
     * Reads the records of a range.
     *
     * @param end the first key after the range
     * @param limit the maximum number of records
     */
    default void list(byte[] start, byte[] end, int limit, ResponseListener listener) {
        throw new UnsupportedOperationException("no lists");
    }

    /**
     * Writes several keys in one transaction, if the record of the first one still has the given revision.
     *
     * @param revision from an earlier response; 0 writes them unconditionally
     */
    default void setAll(List<Entry> records, long revision, ResponseListener listener) {
        throw new UnsupportedOperationException("no transactions");
    }

    /** Counts all records. */
    default void count(ResponseListener listener) {
        throw new UnsupportedOperationException("no counts");
    }

    default void renew(long lease, ResponseListener listener) {
        throw new UnsupportedOperationException("no leases");
    }

    /** Abandons the call in flight; its listener is not called. Another call may follow. */
    void abandon();

    /** Abandons the call in flight, and releases all resources. Nothing may be called after this. */
    default void close() {
        abandon();
    }
}
