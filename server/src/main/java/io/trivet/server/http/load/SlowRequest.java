package io.trivet.server.http.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.auth.Caller;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.RecordJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A request that took longer than {@code http.slow_request}.
 *
 * @param time when it completed
 * @param route the path with a placeholder for the key
 * @param waits the milliseconds spent on each kind of wait, longest first
 */
record SlowRequest(
        Instant time,
        String method,
        String route,
        int status,
        Caller caller,
        AuditSubject subject,
        long millis,
        Map<String, Long> waits) {
    /** A key can have thousands of bytes, each of which can take six characters. */
    private static final int MAX_LOGGED_SUBJECT = 1000;

    /** Keys are truncated to this size, as members send each other their slow requests every ten seconds. */
    private static final int MAX_KEY_BYTES = 256;

    /** Formats the request as a log line. */
    String line() {
        return String.format(
                Locale.ROOT,
                "%s %s took %d ms: %s; status %d, client %s%s",
                method,
                route,
                millis,
                waits.entrySet().stream()
                        .map(wait -> wait.getKey() + " " + wait.getValue() + " ms")
                        .collect(Collectors.joining(", ")),
                status,
                caller.address().getHostAddress(),
                chosenByClient());
    }

    /** The part of the line that the client controls. It is ASCII JSON, so that it cannot look like another line. */
    private String chosenByClient() {
        ObjectNode json = withToken(Json.object()).setAll(subject.fields());
        if (json.isEmpty()) {
            return "";
        }
        String text = ", " + new String(Json.asciiLine(json), StandardCharsets.US_ASCII).strip();
        return text.length() <= MAX_LOGGED_SUBJECT ? text : text.substring(0, MAX_LOGGED_SUBJECT) + "...";
    }

    private ObjectNode withToken(ObjectNode json) {
        return caller.name().isEmpty() ? json : json.put("token_name", caller.name());
    }

    /** Formats the request as an entry of {@code GET /v1/load}. */
    ObjectNode json() {
        ObjectNode json = withToken(Json.object()
                .put("time", time.toString())
                .put("method", method)
                .put("route", route)
                .put("status", status)
                .put("address", caller.address().getHostAddress()));
        for (String name : List.of("key", "prefix", "start")) {
            byte[] key = RecordJson.bytes(subject.fields(), name);
            if (key != null) { // the beginning of a key is a prefix of it
                boolean isCut = key.length > MAX_KEY_BYTES;
                RecordJson.put(json, isCut ? "prefix" : name, isCut ? Arrays.copyOf(key, MAX_KEY_BYTES) : key);
                break;
            }
        }
        waits.forEach(json.put("millis", millis).putObject("waits")::put);
        return json;
    }
}
