package io.trivet.torture.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The outcome of one request, with or without a response. */
public sealed interface Reply permits Reply.Response, Reply.NoResponse {

    /** What this reply means for the request if that was a write. */
    WriteResult writeResult();

    /** The status, or 0 when there was no response. */
    int status();

    /** Whether this is a response with a status from 200 to 299. */
    default boolean ok() {
        return status() >= 200 && status() < 300;
    }

    /**
     * The server's response.
     *
     * @param etag the revision of the record, 0 when absent
     * @param storeRevision the value of {@code Kv-Revision}, 0 when absent
     * @param deleted the value of {@code Kv-Deleted}, -1 when absent
     * @param code the {@code code} of a problem, null when the body is not a problem
     * @param outcome the {@code outcome} of a problem, null when absent
     */
    @SuppressWarnings("ArrayRecordComponent") // responses are never compared
    record Response(
            int status,
            byte[] body,
            long etag,
            long storeRevision,
            int deleted,
            @Nullable String code,
            @Nullable String outcome)
            implements Reply {

        /** The body as UTF-8. */
        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        /** The {@code message} in the response of {@code /get} or {@code /set}. */
        public String message() {
            return json().path("message").asText();
        }

        /** The body as JSON. */
        public JsonNode json() {
            return Responses.tree(body);
        }

        /** The lines of the body, each as JSON. */
        public List<JsonNode> lines() {
            return text().lines()
                    .map(line -> Responses.tree(line.getBytes(StandardCharsets.UTF_8)))
                    .toList();
        }

        /** 2xx applied; 4xx, 503 and 507 not applied; 504 and every other failure of the server unknown. */
        @Override
        public WriteResult writeResult() {
            if (ok()) {
                return WriteResult.APPLIED;
            }
            return status < 500 || status == 503 || status == 507 ? WriteResult.NOT_APPLIED : WriteResult.UNKNOWN;
        }

        @Override
        public String toString() {
            return status + (code == null ? "" : " " + code) + (outcome == null ? "" : " outcome=" + outcome)
                    + (etag == 0 ? "" : " etag=" + etag) + " revision=" + storeRevision;
        }
    }

    /** No response: the connection was refused or reset, or the client timed out. */
    record NoResponse(IOException cause) implements Reply {

        /** Not applied when there was no connection, as nothing was sent; otherwise unknown. */
        @Override
        public WriteResult writeResult() {
            return neverSent() ? WriteResult.NOT_APPLIED : WriteResult.UNKNOWN;
        }

        /** Whether the request certainly has not left this process. */
        public boolean neverSent() {
            return cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException;
        }

        @Override
        public int status() {
            return 0;
        }

        @Override
        public String toString() {
            String message = Objects.requireNonNullElse(cause.getMessage(), "no message");
            return "no answer: " + cause.getClass().getSimpleName() + ", " + message;
        }
    }
}
