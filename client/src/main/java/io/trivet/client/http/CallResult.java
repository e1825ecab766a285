package io.trivet.client.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.trivet.client.http.wire.BodyStream;
import io.trivet.client.http.wire.Response;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpHeaders;
import java.net.http.HttpTimeoutException;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a call: a node's response, or the lack of one.
 *
 * @param node the node that was tried last
 * @param status 0 when there was no response
 * @param stream the body of a 200 to a {@linkplain Call#streamed streamed} call, which the caller must read or close
 * @param problem the node's problem details; missing for other responses
 * @param cause why there was no response
 * @param isUnsure whether a write may have been applied, or may still be, although this result does not say so
 * @param silent the nodes that did not respond to their last attempt, and why
 */
public record CallResult(
        URI node,
        int status,
        HttpHeaders headers,
        byte[] body,
        @Nullable BodyStream stream,
        JsonNode problem,
        @Nullable Throwable cause,
        boolean isUnsure,
        Map<URI, Throwable> silent) {
    private static final HttpHeaders NO_HEADERS = HttpHeaders.of(Map.of(), (name, value) -> true);

    /** The error codes that a retry with the same key would get too, like 2xx and 412. */
    private static final Set<String> DECIDED = Set.of("lease_not_found", "lock_lost", "lock_held");

    static CallResult of(URI node, Response response) {
        return new CallResult(
                node,
                response.status(),
                response.headers(),
                response.body(),
                response.stream(),
                problem(response),
                null,
                false,
                Map.of());
    }

    /** @param mayHaveArrived whether the node may have received the request */
    static CallResult none(URI node, Throwable cause, boolean mayHaveArrived) {
        return new CallResult(
                node,
                0,
                NO_HEADERS,
                new byte[0],
                null,
                MissingNode.getInstance(),
                cause,
                mayHaveArrived,
                Map.of(node, cause));
    }

    CallResult ended(boolean newUnsure, Map<URI, Throwable> newSilent) {
        return new CallResult(node, status, headers, body, stream, problem, cause, newUnsure, newSilent);
    }

    private static JsonNode problem(Response response) {
        String type = response.headers().firstValue("Content-Type").orElse("");
        if (type.startsWith("application/problem+json")) {
            try {
                return JsonCodec.read(response.body());
            } catch (IOException e) { // a proxy has truncated it
                return MissingNode.getInstance();
            }
        }
        return MissingNode.getInstance();
    }

    /** The problem's code; empty if there is none, as when the server is not a Trivet node. */
    public String code() {
        return problem.path("code").asText("");
    }

    /** Returns this error with another code. */
    CallResult withCode(String code) {
        JsonNode renamed =
                JsonNodeFactory.instance.objectNode().put("code", code).put("detail", detail());
        return new CallResult(node, status, headers, body, stream, renamed, cause, isUnsure, silent);
    }

    /** The cluster incarnation that has responded; empty if the response is not a node's. */
    public String incarnation() {
        return headers.firstValue(Call.INCARNATION).orElse("");
    }

    /** Parses a numeric header; 0 if it is missing or not a number. */
    public long number(String header) {
        String digits = headers.firstValue(header).orElse("").replace("\"", "");
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
    }

    /** A human-readable description of the error. */
    public String detail() {
        if (cause != null) {
            return noResponse(silent, CallResult::reason);
        }
        return problem.path("detail").asText("status " + status);
    }

    /** Lists the nodes that did not respond, each with its reason, which is in parentheses or empty. */
    public static String noResponse(Map<URI, Throwable> nodes, Function<Throwable, String> reason) {
        return "no node responds at "
                + nodes.entrySet().stream()
                        .map(node -> node.getKey() + reason.apply(node.getValue()))
                        .collect(Collectors.joining(", "));
    }

    /** The {@link #detail}, with the node that reported it. */
    public String sentence() {
        if (cause != null) {
            return detail();
        } else if (code().isEmpty()) {
            return node + " responds with " + status + " without a reason; is it a Trivet node?";
        }
        return node + (status == 503 ? " is unavailable: " : " responds with " + status + ": ") + detail();
    }

    /** Why a node did not respond, in parentheses. Empty for the obvious reason, that it is not running. */
    public static String reason(Throwable cause) {
        for (Throwable deeper = cause; deeper != null; deeper = deeper.getCause()) {
            if (deeper instanceof UnknownHostException) {
                return " (unknown host)";
            }
        }
        String message = cause.getMessage();
        if (cause instanceof HttpTimeoutException) {
            return " (timed out)";
        } else if (cause instanceof ConnectException && (message == null || message.contains("refused"))) {
            return "";
        }
        return " (" + (message == null ? cause.getClass().getSimpleName() : message) + ")";
    }

    /** Ranks failed attempts: the result with the highest number is the most informative. */
    int informativeness() {
        if (cause != null) {
            return 0;
        } else if (status == 200) {
            return 3;
        }
        return code().isEmpty() ? 1 : 2;
    }

    /** Whether this is the write's outcome in the log, which no retry can change. */
    boolean isDecided() {
        return (status >= 200 && status < 400) || status == 412 || DECIDED.contains(code());
    }

    /** Whether the write is decided, or refused for good. A token may be renewed, and a proxy's response proves nothing. */
    boolean isFinal() {
        return isDecided() || (!code().isEmpty() && status < 500 && status != 401 && status != 403 && !isTemporary());
    }

    /**
     * Whether the request has certainly had no effect. For a failure, only a node itself can say so; a proxy that
     * responds with 503 may have forwarded the request.
     */
    boolean isCertainlyNotDone() {
        if (status == 0) {
            return !isUnsure;
        } else if (problem.path("outcome").isTextual()) {
            return problem.path("outcome").asText().equals("not_applied");
        }
        return (status >= 400 && status < 500) || (status == 503 && !code().isEmpty());
    }

    /** Whether a retry may succeed, later or through another node. */
    public boolean isTemporary() {
        return switch (status) {
            case 0, 408, 429, 500, 502, 504 -> true;
            case 503 -> !code().equals("transfer_failed"); // it would fail again
            default -> false;
        };
    }

    /** Whether the failure is likely to persist, so that each node is tried only once. */
    boolean isPersistentFailure() {
        return status == 500 || cause instanceof SSLHandshakeException;
    }

    /** Whether this client exceeds a rate limit, which another node would enforce too. */
    boolean isRateLimit() {
        return status == 429 && !code().equals("backup_running");
    }
}
