package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A response that is ready to be sent.
 *
 * @param status the HTTP status code
 * @param headers all headers except the content's type and length
 * @param contentType the media type of the body; null when there is no body
 * @param body the content; null when there is none
 */
public record Response(
        int status,
        Map<String, String> headers,
        @Nullable String contentType,
        @Nullable Body body) {

    public Response(int status, Map<String, String> headers, @Nullable String contentType, byte[] body) {
        this(status, headers, contentType, new Body.Whole(body, Map.of()));
    }

    /** Returns a copy with another body. */
    public Response with(Body other) {
        return new Response(status, headers, contentType, other);
    }

    public static Response empty(int status, Map<String, String> headers) {
        return new Response(status, headers, null, (Body) null);
    }

    /** A JSON response with status 200 and no headers. */
    public static Response json(ObjectNode body) {
        return json(200, Map.of(), body);
    }

    public static Response json(int status, Map<String, String> headers, ObjectNode body) {
        return json(status, headers, json -> json.writeTree(body));
    }

    public static Response json(int status, Map<String, String> headers, Json.Content body) {
        return new Response(status, headers, Json.MEDIA_TYPE, Json.line(body));
    }

    /** A response with a file from the JAR. It is read into memory, as the JAR may be replaced while the node runs. */
    public static Response ofResource(String path, String contentType) {
        try (InputStream file = Response.class.getResourceAsStream(path)) {
            return new Response(
                    200,
                    Map.of(),
                    contentType,
                    Objects.requireNonNull(file, path).readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Response text(int status, String line) {
        byte[] body = (line + "\n").getBytes(StandardCharsets.UTF_8);
        return new Response(status, Map.of(), "text/plain; charset=utf-8", body);
    }
}
