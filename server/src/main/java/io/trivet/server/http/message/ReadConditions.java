package io.trivet.server.http.message;

import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.storage.KeyRecord;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a read, which apply only if there is a record to send (RFC 9110, section 13.2).
 *
 * @param modified the {@code Kv-Modified} of the record in {@code If-None-Match}. It tells that record from one with the same revision in
 *     another cluster incarnation
 */
public record ReadConditions(
        @Nullable String header,
        Condition ifMatch,
        Condition ifNoneMatch,
        @Nullable Instant modified) {
    private static final ReadConditions NONE = new ReadConditions(null, Condition.ALWAYS, Condition.ALWAYS, null);

    /** @throws ProblemException 400 when a header is malformed */
    public static ReadConditions of(Request request) {
        String ifMatch = request.header("If-Match");
        return new ReadConditions(
                ifMatch,
                EntityTags.condition(ifMatch, null),
                EntityTags.condition(null, request.header("If-None-Match")),
                modified(request.singleHeader("Kv-Modified")));
    }

    private static @Nullable Instant modified(@Nullable String text) {
        try {
            return text == null ? null : Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw ErrorResponses.badRequest(
                    "invalid_header", "Kv-Modified must be the time that a read has returned in that header");
        }
    }

    /** Like {@link #of}, but ignores the conditions when a header is malformed. */
    public static ReadConditions lenient(Request request) {
        try {
            return of(request);
        } catch (ProblemException e) {
            return NONE;
        }
    }

    /**
     * Whether a long poll keeps waiting: the response would be 304 or, without {@code If-None-Match}, 404.
     *
     * @param record null when there is none
     */
    public boolean isHeldBack(@Nullable KeyRecord record) {
        return record == null
                ? ifNoneMatch.equals(Condition.ALWAYS)
                : ifMatch.holds(record.modRevision()) && isKnown(record);
    }

    /**
     * Whether the client already has the record, so that the response is 304.
     *
     * @param headers the headers of the response
     * @throws ProblemException 412 when {@code If-Match} does not hold
     */
    public boolean isNotModified(KeyRecord record, Map<String, String> headers) {
        if (!ifMatch.holds(record.modRevision())) {
            throw ErrorResponses.preconditionFailed(EntityTags.refusal(header), headers);
        }
        return isKnown(record);
    }

    private boolean isKnown(KeyRecord record) {
        return !ifNoneMatch.holds(record.modRevision())
                && (modified == null || modified.equals(Instant.ofEpochMilli(record.modifiedMillis())));
    }
}
