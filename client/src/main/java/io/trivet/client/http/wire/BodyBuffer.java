package io.trivet.client.http.wire;

import java.io.ByteArrayOutputStream;

/** Collects a body, in one array without copies if the response names its length. Thread-safe. */
public final class BodyBuffer extends ByteArrayOutputStream {
    /** The most that is allocated in advance: more than a page of the log. A wrong header must not exhaust the heap. */
    private static final int MAX_EXPECTED_BYTES = 32 << 20;

    /** Makes room for a body of this length, and returns this. */
    public synchronized BodyBuffer expecting(long length) {
        buf = new byte[length > 0 && length <= MAX_EXPECTED_BYTES ? (int) length : 0];
        count = 0;
        return this;
    }

    /** Removes and returns the bytes so far. */
    public synchronized byte[] take() {
        byte[] bytes = count == buf.length ? buf : toByteArray();
        buf = new byte[0];
        count = 0;
        return bytes;
    }
}
