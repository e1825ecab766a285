package io.trivet.server.log;

/**
 * A record of the log.
 *
 * @param index from 1
 * @param kind above 0; the writer decides what it means
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record LogRecord(long index, int kind, byte[] data) {}
