package io.trivet.bench.load.generator;

import java.util.List;

/**
 * One client's connection to a system. One call at a time, and only on the event loop thread. A call connects first if
 * necessary, and is never repeated. The arguments' arrays may change once the answer has arrived.
 */
public interface Connection {

    /** Reads a key. */
    void get(byte[] key, AnswerListener listener);

    /** Writes a key unconditionally. */
    void set(byte[] key, byte[] value, AnswerListener listener);

    /**
     * Writes a key if its record still has the given revision.
     *
     * @param revision from an earlier answer
     */
    default void compareAndSet(byte[] key, byte[] value, long revision, AnswerListener listener) {
        setAll(List.of(new Entry(key, value)), revision, listener);
    }

    /**
     * Reads the records of a range.
     *
     * @param end the first key behind it
     * @param limit how many it has at most
     */
    default void list(byte[] start, byte[] end, int limit, AnswerListener listener) {
        throw new UnsupportedOperationException("no lists");
    }

    /**
     * Writes several keys in one transaction, if the record of the first one still has the given revision.
     *
     * @param revision from an earlier answer; 0 writes them in any case
     */
    default void setAll(List<Entry> records, long revision, AnswerListener listener) {
        throw new UnsupportedOperationException("no transactions");
    }

    /** Counts all records. */
    default void count(AnswerListener listener) {
        throw new UnsupportedOperationException("no counts");
    }

    /** Abandons the call in progress; its listener is not called. Another call may follow. */
    void abandon();

    /** Abandons the call in flight, and releases all resources. Nothing may be called after this. */
    default void close() {
        abandon();
    }
}
