package io.trivet.bench.load.generator;

import java.util.List;

/** Receives the result of a call. Exactly one of these methods is called, once, on the event loop thread. */
public interface ResponseListener {

    /**
     * The key has this value; {@code revision} is that of its record. After a conditional write: this is not the expected
     * record, and nothing was written.
     */
    void value(byte[] value, long revision);

    /** A range has these records. */
    void page(List<Entry> records);

    /** The system has this number of records. */
    void counted(long records);

    /** The lease with this id was renewed; 0 if the system does not have the requested lease. */
    void renewed(long lease);

    /** There is no such key. */
    void missing();

    /** Everything was written; {@code revision} is that of the new records. */
    void written(long revision);

    /** The record is not the expected one, and nothing was written. */
    void conflict();

    /**
     * The call has failed. The outcome of a write is unknown: it may have been applied, or may still be.
     *
     * @param code the reason in one word, for counting, such as {@code overloaded}
     */
    void failed(String code);
}
