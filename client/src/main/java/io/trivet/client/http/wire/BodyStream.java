package io.trivet.client.http.wire;

import java.util.concurrent.CompletableFuture;

/** A body that is read a piece at a time. While a piece waits for its reader, the socket is not read. Thread-safe. */
public interface BodyStream {
    /**
     * Returns the next piece, which is empty at the end. Must not be called again before the result is complete. That happens on the I/O
     * thread.
     */
    CompletableFuture<byte[]> read();

    /** Closes the connection, unless the body is complete. */
    void close();
}
