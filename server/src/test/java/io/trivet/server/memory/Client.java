package io.trivet.server.memory;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;

/** One connection that sends requests and reads no more than the status of a response. One character is one byte. */
interface Client extends Closeable {

    /** @param staysOpen whether the body is the beginning of a stream */
    record Request(String method, String target, Map<String, String> headers, String body, boolean staysOpen) {
        int length() {
            return target.length() + headers.toString().length() + body.length();
        }
    }

    /** @param beforeLastByte may block, to leave the request unfinished */
    void send(Request request, Runnable beforeLastByte) throws IOException;

    /** Waits for the response to the first request, and returns whether it begins as a success. */
    boolean isServed() throws IOException;

    /** A number that grows whenever the client has sent something. */
    long progress();
}
