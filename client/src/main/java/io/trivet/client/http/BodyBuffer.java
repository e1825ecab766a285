package io.trivet.client.http;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse.ResponseInfo;

/** Collects a long body, in one array without copies if the response names its length. Thread-safe. */
public final class BodyBuffer extends ByteArrayOutputStream {
    /** More than a page of the log. A wrong header must not take the heap. */
    private static final int MAX_EXPECTED_BYTES = 32 << 20;

    /** Makes room for the body of a response, and returns this. */
    public synchronized OutputStream expecting(ResponseInfo response) {
        long length = response.headers().firstValueAsLong("Content-Length").orElse(0);
        buf = new byte[length > 0 && length <= MAX_EXPECTED_BYTES ? (int) length : 0];
        count = 0;
        return this;
    }

    public synchronized byte[] bytes() {
        return count == buf.length ? buf : toByteArray();
    }
}
