package io.trivet.client;

import io.trivet.client.http.CallResult;
import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call has failed. It has changed nothing, unless this is an {@link OutcomeUnknownException}.
 *
 * <pre>{@code
 * try {
 *     client.get("config/db", o -> o.revision(17));
 * } catch (TrivetException e) {
 *     if (!e.code().equals("compacted")) {
 *         throw e;
 *     }
 * }
 * }</pre>
 */
public class TrivetException extends RuntimeException {
    private final int status;
    private final String code;
    private final String detail;
    private final Map<URI, Throwable> silentNodes;

    /** Creates an exception without a status or code, as when no node responds. */
    public TrivetException(String message) {
        this(message, null);
    }

    /** Creates an exception with a cause, and without a status or code. */
    public TrivetException(String message, @Nullable Throwable cause) {
        this(message, 0, "", cause);
    }

    /**
     * Creates an exception for a node's error response.
     *
     * @param status the HTTP status, such as 503
     * @param code the error code, such as {@code no_leader}
     */
    public TrivetException(String message, int status, String code) {
        this(message, status, code, null);
    }

    /** Creates an exception for a node's error response, with a cause. */
    public TrivetException(String message, int status, String code, @Nullable Throwable cause) {
        super(Objects.requireNonNull(message, "message"), cause);
        this.status = status;
        this.code = Objects.requireNonNull(code, "code");
        this.detail = message;
        this.silentNodes = Map.of();
    }

    TrivetException(CallResult response, String prefix) {
        super(prefix + response.sentence(), response.cause());
        this.status = response.status();
        this.code = response.code();
        this.detail = response.detail();
        this.silentNodes = response.cause() == null
                ? Map.of()
                : Collections.unmodifiableMap(new LinkedHashMap<>(response.silent()));
    }

    /** Returns the exception for a response that is not a result of its call. */
    static TrivetException of(CallResult response) {
        if (response.code().equals("response_evicted")) {
            return new ResponseEvictedException(response);
        } else if (response.isUnsure()) {
            return new OutcomeUnknownException(response);
        } else if (response.code().equals("lock_lost")) {
            return new LockLostException(response);
        } else if (response.status() == 412) {
            return new ConditionFailedException(response);
        }
        return new TrivetException(response, "");
    }

    /** Returns the HTTP status, or 0 if there was no response. */
    public int status() {
        return status;
    }

    /** Returns the error code, as listed in {@code docs/http-api.md}. It is empty if the failure is no node's error response. */
    public String code() {
        return code;
    }

    /** Returns the description of the error, without the address of the node that reported it. */
    public String detail() {
        return detail;
    }

    /** Returns the nodes that were tried, each with its failure, if none has responded. Otherwise it is empty. */
    public Map<URI, Throwable> silentNodes() {
        return silentNodes;
    }
}
