package io.trivet.server.http.message;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The only place that turns failures into status codes. */
public final class ErrorResponses {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);
    private static final String MEDIA_TYPE = "application/problem+json";
    private static final String RETRY_AFTER_SECONDS = "1";

    private ErrorResponses() {}

    public static ProblemException badRequest(String code, String detail) {
        return exception(400, code, "The request is malformed", detail);
    }

    /** The beginning of a text that a client has chosen, in whole characters, for quoting in a response. */
    static String excerpt(String text, int maxLength) {
        String start = text.length() > maxLength ? text.substring(0, maxLength) + "…" : text;
        return new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    public static ProblemException emptyKey(String detail) {
        return badRequest("empty_key", detail);
    }

    public static ProblemException foreignOrigin(String origin, @Nullable String host) {
        return exception(
                403,
                "foreign_origin",
                "Pages of that site may not use this node",
                "the request comes from a page of " + origin + ", which is neither of " + host
                        + " nor in http.allowed_origins");
    }

    public static ProblemException foreignHost(String host) {
        return exception(
                403,
                "foreign_host",
                "This node does not serve that name",
                "a web page could make " + host + " resolve to this node, which has no tokens; if the name is"
                        + " yours, add it to http.allowed_hosts, without the port");
    }

    public static ProblemException noSuchRoute(String path) {
        return exception(
                404,
                "no_such_route",
                "There is nothing at this path",
                "nothing is served at " + path + (path.equals("/") ? "; the web page is at /ui/" : ""));
    }

    public static ProblemException keyNotFound(Map<String, String> headers) {
        return new ProblemException(
                new Problem(404, "key_not_found", "There is no such key", "the key has no record"), headers);
    }

    /** @param cursor continues the list where it stopped, with the current data */
    public static ProblemException cursorCompacted(String detail, String cursor) {
        return new ProblemException(
                new Problem(410, "compacted", "That past is compacted", detail),
                Map.of(),
                Json.object().put("cursor", cursor));
    }

    public static ProblemException keyReused(Map<String, String> headers) {
        return new ProblemException(
                new Problem(
                        422,
                        "idempotency_key_reused",
                        "The idempotency key was used before",
                        "another request had this Idempotency-Key; nothing was changed"),
                headers);
    }

    /** The error for the retry of an applied write, whose results are no longer kept. */
    static ProblemException responseEvicted(Outcome.Evicted evicted, Map<String, String> headers) {
        return new ProblemException(
                new Problem(
                        410,
                        "response_evicted",
                        "The write was applied, and its response is gone",
                        "the first request with this Idempotency-Key was applied at revision " + evicted.revision()
                                + ", but its results are no longer kept; do not send it again with another key"),
                headers,
                Json.object().put("outcome", "applied").put("succeeded", evicted.succeeded()));
    }

    public static ProblemException leaseNotFound() {
        return exception(
                404,
                "lease_not_found",
                "There is no such lease",
                "the lease has expired, was revoked, or never existed");
    }

    public static ProblemException tokenNotFound() {
        return exception(
                404,
                "token_not_found",
                "There is no such token",
                "the token has expired, was revoked, or never existed");
    }

    /** A token that is a user of etcd's API can be changed only through that API. */
    public static ProblemException isUser(String detail) {
        return exception(409, "token_is_user", "The token is a user", detail);
    }

    public static ProblemException tokensOff() {
        return exception(
                404,
                "tokens_off",
                "Tokens are off",
                "every client may do everything; auth.root_token_file in the configuration of each node turns tokens on");
    }

    /** Whether a request's failure is of the given kind. */
    public static boolean is(Class<? extends Failure> kind, Throwable failure) {
        return kind.isInstance(Failure.of(failure));
    }

    /** Whether a request was refused because of its token. */
    public static boolean isRefusal(Throwable failure) {
        return is(Failure.Unauthenticated.class, failure) || is(Failure.Forbidden.class, failure);
    }

    /** @param holder the current holder of the lock */
    public static ProblemException lockHeld(Map<String, String> headers, ObjectNode holder) {
        ObjectNode fields = Json.object();
        fields.set("holder", holder);
        return new ProblemException(
                new Problem(409, "lock_held", "Somebody else holds the lock", "the lock was not free in time"),
                headers,
                fields);
    }

    /** The error for renewing or releasing a lock that is no longer held. */
    public static ProblemException lockLost(Map<String, String> headers) {
        return new ProblemException(lostLock(409), headers);
    }

    private static Problem lostLock(int status) {
        return new Problem(status, "lock_lost", "The lock is lost", "the lock is not held with this token");
    }

    /** Returns the outcome, or throws if the write was not possible in the current state. */
    public static Outcome requirePossible(Outcome outcome) {
        return requirePossible(outcome, Map.of());
    }

    /** Like {@link #requirePossible(Outcome)}, but adds headers to the error, unless the token is no longer valid. */
    static Outcome requirePossible(Outcome outcome, Map<String, String> headers) {
        if (outcome instanceof Outcome.NotPossible notPossible) {
            throw notPossible.reason() == Outcome.Reason.TOKEN_CHANGED
                    ? FailureException.tokenInvalidated()
                    : new ProblemException(notPossible(notPossible), headers);
        }
        return outcome;
    }

    private static Problem notPossible(Outcome.NotPossible notPossible) {
        String which = "operation " + notPossible.operation() + " ";
        return switch (notPossible.reason()) {
            case TOO_LARGE ->
                new Problem(
                        413,
                        "range_too_large",
                        "The range is too large",
                        "it has more than 100,000 records or 64 MiB of them; delete a part at a time, with limit");
            case ANSWER_TOO_LARGE ->
                new Problem(
                        413,
                        "answer_too_large",
                        "The response is too large",
                        "a response has at most 8 MiB; read less at a time, such as with a list's limit");
            case NOT_A_NUMBER ->
                new Problem(422, "not_a_number", "The value is no number", which + "adds to a value that is no number");
            case KEY_EXISTS ->
                new Problem(
                        409,
                        "key_exists",
                        "The key exists",
                        which + "would replace a record at its new key; try again");
            case LEASE_NOT_FOUND -> leaseNotFound().problem();
            case LOCK_LOST -> lostLock(412);
            case KEY_IS_LOCK ->
                new Problem(
                        409,
                        "key_is_lock",
                        "The key is a lock",
                        "the key is a lock, whose release would delete the value; keep the data at another key,"
                                + " or keep the TTL to change the lock's own value");
            case NOT_A_LOCK ->
                new Problem(
                        409,
                        "not_a_lock",
                        "The key is not a lock",
                        "the key has an ordinary record; give the lock a key of its own");
            case LOCK_OF_OTHER_API ->
                new Problem(
                        409,
                        "lock_of_other_api",
                        "The other API has a lock of this name",
                        "a Trivet lock and an etcd lock or election, whose keys are NAME/LEASE, cannot have the same name;"
                                + " clients that share a lock must use the same API");
            case TOO_MANY_WAITERS ->
                new Problem(503, "overloaded", "The cluster is overloaded", "too many requests wait for locks");
            case LEASE_FULL ->
                new Problem(
                        409,
                        "lease_full",
                        "The lease is full",
                        "a lease has at most 100,000 records and 64 MiB of them; spread them over several leases");
            case MIGRATING ->
                new Problem(
                        503,
                        "migrating",
                        "The cluster is being migrated",
                        "this cluster takes no writes while it copies etcd; trivet migrate --finish or --abort ends that");
            case TOKEN_CHANGED, LOCK_OF_LEASE, ACCOUNTS_CHANGED, MIGRATION_ELSEWHERE, MIGRATION_DIFFERS ->
                throw new AssertionError("what the caller may do has to be found out anew");
            case LEASE_EXISTS ->
                new Problem(409, "lease_exists", "The lease exists", "another lease has the id that was chosen");
            case KEY_NOT_FOUND ->
                new Problem(404, "key_not_found", "There is no such key", which + "needs a record that is not there");
            case COMPACTED ->
                new Problem(
                        410, "compacted", "The revision is compacted", which + "reads a revision that is compacted");
            case FUTURE_REVISION ->
                new Problem(400, "future_revision", "The revision does not exist yet", which + "reads the future");
            case TOKEN_NOT_FOUND -> tokenNotFound().problem();
            case TOO_MANY_TOKENS ->
                new Problem(
                        409,
                        "too_many_tokens",
                        "There are too many tokens",
                        "there are 10,000 tokens, or their permissions take 32 MiB; delete some");
            case QUOTA_NOT_FOUND ->
                new Problem(404, "quota_not_found", "There is no such quota", "no quota has exactly this prefix");
            case TOO_MANY_QUOTAS ->
                new Problem(409, "too_many_quotas", "There are too many quotas", "there are 1,000 quotas; remove some");
            case OUT_OF_RANGE ->
                new Problem(
                        422,
                        "number_out_of_range",
                        "The sum is too large",
                        which + "makes a sum that is not below 2^53, up to which JSON's numbers are exact");
        };
    }

    public static ProblemException methodNotAllowed(String method, String allowed) {
        return new ProblemException(
                new Problem(
                        405,
                        "method_not_allowed",
                        "The method is not allowed here",
                        method + " is not one of " + allowed),
                Map.of("Allow", allowed));
    }

    public static ProblemException bodyTimeout() {
        return exception(
                408, "body_timeout", "The body did not arrive in time", "the rest of the body was not sent in time");
    }

    public static ProblemException transferEncoding(String encodings) {
        return exception(
                501,
                "unsupported_transfer_encoding",
                "The body is encoded in a way that this node does not read",
                "Transfer-Encoding may only be chunked, but is '" + encodings + "'");
    }

    public static ProblemException preconditionFailed(String detail, Map<String, String> headers) {
        return new ProblemException(
                new Problem(412, "precondition_failed", "The condition does not hold", detail), headers);
    }

    public static ProblemException tooLarge(String detail) {
        return exception(413, "value_too_large", "The body is too large", detail);
    }

    static ProblemException keyTooLong(int limit) {
        return exception(414, "key_too_long", "The key is too long", "a key has at most " + limit + " bytes");
    }

    public static ProblemException unsupportedEncoding(String encoding) {
        return exception(
                415,
                "unsupported_content_encoding",
                "The content encoding is not supported",
                "send the bytes as they are to be stored, not in the encoding " + encoding);
    }

    public static ProblemException notText(String detail, Map<String, String> headers) {
        return new ProblemException(new Problem(422, "not_utf8", "The value is not text", detail), headers);
    }

    /**
     * The error for a read whose response does not fit into memory, because clients have left too many others unread.
     */
    public static ProblemException responsesPending() {
        return overloaded(FailureException.UNREAD_RESPONSES);
    }

    /**
     * The error for an applied write whose response does not fit into memory. A 503 would make the client retry the
     * write.
     */
    public static FailureException responseLost() {
        return FailureException.unknown(
                "this node has no memory for the response, as clients have not taken too many others; the same"
                        + " request with the same Idempotency-Key gets it later");
    }

    /** The error for a request that is refused because the audit log cannot record it. */
    public static ProblemException auditUnavailable() {
        return exception(
                503,
                "audit_unavailable",
                "The audit log cannot be written",
                "this node refuses what it cannot record (audit.required); its log says why");
    }

    /** The error for a write that may have been applied before the audit log failed to record it. */
    public static FailureException notRecorded() {
        return FailureException.unknown(
                "the audit log could not be written meanwhile; the same request with the same Idempotency-Key gets the"
                        + " response later");
    }

    public static ProblemException overloaded(String detail) {
        return exception(503, "overloaded", "The node is overloaded", detail);
    }

    /** Whether a request has failed because the node is overloaded. */
    public static boolean isOverload(Throwable failure) {
        return Threads.unwrap(failure) instanceof ProblemException refusal
                ? refusal.problem().code().equals("overloaded")
                : Failure.causeOf(failure) == Failure.Cause.OVERLOADED;
    }

    /** @param rate the maximum number of requests per second */
    public static ProblemException rateExceeded(int rate) {
        return exception(
                429,
                "rate_exceeded",
                "Too many requests",
                "this client has sent more than " + rate + " requests in a second, which is this node's limits.rate");
    }

    public static ProblemException starting(String what) {
        return exception(503, "starting", "The node is starting", "this node " + what);
    }

    public static ProblemException stopping() {
        return exception(503, "stopping", "The node is shutting down", "this node is shutting down; ask another");
    }

    private static ProblemException exception(int status, String code, String title, String detail) {
        return new ProblemException(new Problem(status, code, title, detail), Map.of());
    }

    /**
     * Builds the response to a failed request.
     *
     * @param write whether the request would have changed data; the response then says whether it was applied
     */
    public static Response response(Throwable failure, boolean write) {
        Problem problem = of(failure);
        Map<String, String> headers = new LinkedHashMap<>();
        ObjectNode body = json(problem);
        if (Threads.unwrap(failure) instanceof ProblemException e) {
            headers.putAll(e.headers());
            body.setAll(e.fields());
        } else if (Failure.of(failure) instanceof Failure.OverQuota full) {
            RecordJson.put(body, "prefix", full.prefix());
        }
        if (problem.status() == 503 || problem.status() == 429) {
            headers.put("Retry-After", RETRY_AFTER_SECONDS);
        } else if (problem.status() == 401) {
            headers.put("WWW-Authenticate", "Bearer");
        }
        if (write && !body.has("outcome")) {
            body.put("outcome", problem.status() == 504 || problem.status() == 500 ? "unknown" : "not_applied");
        }
        return new Response(problem.status(), headers, MEDIA_TYPE, Json.line(body));
    }

    /** Maps a failure to the problem that clients see. */
    public static Problem of(Throwable failure) {
        Throwable cause = Threads.unwrap(failure);
        if (cause instanceof ProblemException e) {
            return e.problem();
        } else if (cause instanceof FailureException e) {
            return problem(e.failure());
        }
        LOG.error("a request failed unexpectedly", cause);
        return new Problem(500, "internal_error", "The node failed", "the node failed; its log says more");
    }

    /** Encodes a failure as one line of a response that has already begun. */
    public static ObjectNode json(Throwable failure) {
        return json(of(failure));
    }

    private static ObjectNode json(Problem problem) {
        return Json.object()
                .put("type", "urn:trivet:problem:" + problem.code())
                .put("title", problem.title())
                .put("status", problem.status())
                .put("detail", problem.detail())
                .put("code", problem.code());
    }

    private static Problem problem(Failure failure) {
        return switch (failure) {
            case Failure.Unavailable unavailable -> unavailable(unavailable);
            case Failure.Unknown unknown ->
                new Problem(504, "outcome_unknown", "The outcome of the write is unknown", unknown.detail());
            case Failure.Late late -> new Problem(504, "timeout", "The response was not ready in time", late.detail());
            case Failure.Compacted compacted ->
                new Problem(410, "compacted", "That past is compacted", compacted.detail());
            case Failure.OverQuota full -> new Problem(507, "quota_exceeded", "A quota is used up", full.detail());
            case Failure.Conflict conflict ->
                new Problem(409, conflict.code(), "The members are not changed", conflict.detail());
            case Failure.Missing missing ->
                new Problem(404, missing.code(), "There is no such member", missing.detail());
            case Failure.Invalid refused ->
                new Problem(400, refused.code(), "The request cannot be met", refused.detail());
            case Failure.Unauthenticated unauthenticated ->
                new Problem(401, "unauthenticated", "A valid token is needed", unauthenticated.detail());
            case Failure.Forbidden forbidden ->
                new Problem(403, "forbidden", "The token does not allow this", forbidden.detail());
            case Failure.Busy busy -> new Problem(429, busy.code(), "The node does this already", busy.detail());
            case Failure.Failed failed -> new Problem(500, failed.code(), "The node could not do it", failed.detail());
        };
    }

    private static Problem unavailable(Failure.Unavailable failure) {
        return switch (failure.cause()) {
            case NO_LEADER -> new Problem(503, "no_leader", "There is no leader", failure.detail());
            case OVERLOADED -> new Problem(503, "overloaded", "The node is overloaded", failure.detail());
            case STARTING -> new Problem(503, "starting", "The node is starting", failure.detail());
            case STOPPING -> new Problem(503, "stopping", "The node is shutting down", failure.detail());
            case TRANSFER_FAILED ->
                new Problem(503, "transfer_failed", "The leadership stayed where it was", failure.detail());
            case UPGRADE_ALL_MEMBERS ->
                new Problem(501, "upgrade_all_members", "The cluster's level is too low for this", failure.detail());
            case MEMBER_UNREACHABLE ->
                new Problem(503, "member_unreachable", "A member does not respond", failure.detail());
            case OUT_OF_SPACE -> new Problem(507, "out_of_space", "There is no space for more data", failure.detail());
            case MIGRATING -> new Problem(503, "migrating", "The cluster is being migrated", failure.detail());
            case TOO_STALE -> new Problem(503, "too_stale", "The node's data may be too old", failure.detail());
        };
    }
}
