package io.trivet.client.http.wire;

import java.net.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link Request}.
 *
 * @param body empty if there is a stream
 * @param stream the body, if it is streamed. The receiver must read it to its end, or close it
 */
public record Response(
        int status,
        HttpHeaders headers,
        byte[] body,
        @Nullable BodyStream stream) {

    void discard() {
        if (stream != null) {
            stream.close();
        }
    }
}
