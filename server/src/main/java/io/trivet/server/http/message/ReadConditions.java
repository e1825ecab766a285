package io.trivet.server.http.message;

import io.trivet.statemachine.command.Condition;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The conditions of a read, which apply only if there is a record to send (RFC 9110, section 13.2). */
public record ReadConditions(@Nullable String header, Condition ifMatch, Condition ifNoneMatch) {
    private static final ReadConditions NONE = new ReadConditions(null, Condition.ALWAYS, Condition.ALWAYS);

    /** @throws ProblemException 400 when a header is malformed */
    public static ReadConditions of(Request request) {
        String ifMatch = request.header("If-Match");
        return new ReadConditions(
                ifMatch,
                EntityTags.condition(ifMatch, null),
                EntityTags.condition(null, request.header("If-None-Match")));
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
     * @param modRevision the record's mod revision; 0 when there is no record
     */
    public boolean isHeldBack(long modRevision) {
        return modRevision == 0
                ? ifNoneMatch.equals(Condition.ALWAYS)
                : ifMatch.holds(modRevision) && !ifNoneMatch.holds(modRevision);
    }

    /**
     * Whether the client already has the record, so that the response is 304.
     *
     * @param headers the headers of the response
     * @throws ProblemException 412 when {@code If-Match} does not hold
     */
    public boolean isNotModified(long modRevision, Map<String, String> headers) {
        if (!ifMatch.holds(modRevision)) {
            throw ErrorResponses.preconditionFailed(EntityTags.refusal(header), headers);
        }
        return !ifNoneMatch.holds(modRevision);
    }
}
