package io.trivet.server.http.message;

import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.config.Quantity;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.flow.Quota;
import io.trivet.server.flow.RequestMemory;
import io.trivet.server.flow.Stay;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.LeaderlessCall;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.WaitingClient;
import io.trivet.server.text.Durations;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.AttachmentKey;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request as the endpoints see it. Every accessor checks what it reads, and throws a 400 if that is not valid. */
public final class Request {
    /** If attached to a request, it is used as the executor in place of the I/O thread. */
    public static final AttachmentKey<TimedRequest> THREAD = AttachmentKey.create(TimedRequest.class);

    private static final AttachmentKey<Boolean> ONLY_READS = AttachmentKey.create(Boolean.class);
    private static final int REVISION_DIGITS = 20;
    private static final int MAX_SHOWN = 60;
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    private static final Duration MAX_STALE = Duration.ofDays(1);

    private final HttpServerExchange exchange;
    private final Parameters parameters;
    private final byte[] key;
    private final byte[] body;
    private final Limits limits;
    private final Authorization authorization;
    private final @Nullable Duration timeout;

    /**
     * @param key what follows the route's prefix in the path, decoded; empty for routes without a key
     * @param body the whole body; empty for routes without one
     * @param authorization what the sender may do
     * @param timeout null to take it from the query or the limits
     */
    public Request(
            HttpServerExchange exchange,
            Parameters parameters,
            byte[] key,
            byte[] body,
            Limits limits,
            Authorization authorization,
            @Nullable Duration timeout) {
        this.exchange = exchange;
        this.parameters = parameters;
        this.key = key;
        this.body = body;
        this.limits = limits;
        this.authorization = authorization;
        this.timeout = timeout;
    }

    /** Returns a copy with a timeout that does not come from the query. */
    public Request withTimeout(@Nullable Duration other) {
        return new Request(exchange, parameters, key, body, limits, authorization, other);
    }

    /** Returns a copy with the sender's permissions as of a later moment. */
    public Request withAuthorization(Authorization other) {
        return new Request(exchange, parameters, key, body, limits, other, timeout);
    }

    /** The I/O thread of the connection. A response that is sent from there wakes no other thread. */
    public Executor executor() {
        TimedRequest thread = exchange.getAttachment(THREAD);
        return thread == null ? exchange.getIoThread() : thread;
    }

    /**
     * Marks the request as read-only, although its route may write. It can then still be refused after it has its
     * result.
     */
    public void setOnlyReads() {
        exchange.putAttachment(ONLY_READS, true);
    }

    public static boolean onlyReads(HttpServerExchange exchange) {
        return exchange.getAttachment(ONLY_READS) != null;
    }

    /** The method, such as {@code PUT}. */
    public String method() {
        return exchange.getRequestMethod().toString();
    }

    /** Whether the client speaks TLS to this node. */
    public boolean isEncrypted() {
        return exchange.getRequestScheme().equals("https");
    }

    /** Whether the request has its connection to itself until it completes, as over HTTP/1. */
    public boolean ownsConnection() {
        return exchange.getConnection() instanceof HttpServerConnection;
    }

    /** Whether the request is a {@link LeaderlessCall}. */
    public boolean isLeaderless() {
        return LeaderlessCall.is(exchange);
    }

    public byte[] body() {
        return body;
    }

    public Parameters parameters() {
        return parameters;
    }

    /** What the sender may do. */
    public Authorization authorization() {
        return authorization;
    }

    public Limits limits() {
        return limits;
    }

    /** The key in the path. */
    public byte[] key() {
        return checkedKey(key);
    }

    /** The key in the path as text, for routes where it is a name or an ID. */
    public String keyText() {
        return new String(key(), StandardCharsets.UTF_8);
    }

    /** Checks a key that does not come from the path, and returns it. */
    public byte[] checkedKey(byte[] bytes) {
        if (bytes.length == 0) {
            throw ErrorResponses.emptyKey("a key has at least one byte");
        }
        if (bytes.length > limits.maxKeyBytes()) {
            throw ErrorResponses.keyTooLong(limits.maxKeyBytes());
        }
        return bytes;
    }

    /** Checks a value that is not the whole body, and returns it. */
    public byte[] checkedValue(byte[] bytes) {
        if (bytes.length > limits.maxValueBytes()) {
            throw ErrorResponses.tooLarge("a value has at most " + limits.maxValueBytes() + " bytes");
        }
        return bytes;
    }

    /** The key in the path, as the prefix of a new key. */
    public byte[] prefix() {
        return checkedPrefix(key);
    }

    /** Checks the prefix of a new key, and returns it. The key will end with its revision in 20 digits. */
    public byte[] checkedPrefix(byte[] bytes) {
        checkedKey(bytes);
        if (bytes.length > limits.maxKeyBytes() - REVISION_DIGITS) {
            throw ErrorResponses.keyTooLong(limits.maxKeyBytes() - REVISION_DIGITS);
        }
        return bytes;
    }

    public String checkedContentType(String type) {
        if (type.length() > limits.maxContentTypeBytes()) {
            throw ErrorResponses.badRequest(
                    "content_type_too_long",
                    "a content type has at most " + limits.maxContentTypeBytes() + " characters");
        }
        return type;
    }

    public Iterable<HttpString> headerNames() {
        return exchange.getRequestHeaders().getHeaderNames();
    }

    /** The value of a header; if it is sent several times, as lists may be, the values joined. */
    public @Nullable String header(String name) {
        HeaderValues values = exchange.getRequestHeaders().get(new HttpString(name));
        if (values == null || values.isEmpty()) {
            return null;
        }
        return String.join(", ", values);
    }

    /** A header that must not be sent twice. */
    public @Nullable String singleHeader(String name) {
        HeaderValues values = exchange.getRequestHeaders().get(new HttpString(name));
        if (values != null && values.size() > 1) {
            throw ErrorResponses.badRequest("duplicate_header", "the header " + name + " is given twice");
        }
        return values == null ? null : values.getFirst();
    }

    /** How long the request may wait for the cluster. */
    public Duration timeout() {
        Duration given = givenTimeout();
        return given == null ? limits.defaultTimeout() : given;
    }

    /**
     * How long the request may take if it is queued on this node. The default timeout is meant to detect faults, and
     * overload is not a fault.
     */
    public QueueTimeout queueTimeout() {
        Duration given = givenTimeout();
        Flow flow = Flow.of(exchange); // other threads must not read the exchange's attachments
        return new QueueTimeout(given == null ? limits.maxTimeout() : given, () -> flow.hasLeft());
    }

    private @Nullable Duration givenTimeout() {
        String text = timeout == null ? parameters.text("timeout") : null;
        return text == null ? timeout : timeout(text, limits);
    }

    /** Options for a read with the request's timeouts. Revision 0 means the newest. */
    public ReadOptions readOptions(Consistency consistency, long revision) {
        return new ReadOptions(consistency, null, 0, revision, timeout(), queueTimeout());
    }

    /** Options for a linearizable read of the newest state, with the request's timeouts. */
    public ReadOptions linearizable() {
        return readOptions(Consistency.LINEARIZABLE, 0);
    }

    /** Parses the parameter {@code timeout}. */
    public static Duration timeout(String text, Limits limits) {
        return duration("timeout", text, MIN_TIMEOUT, limits.maxTimeout());
    }

    /** How long a long poll may wait for a change; null if the client did not ask to wait. */
    public @Nullable Duration maxWait(ReadOptions options) {
        String text = parameters.text("wait");
        if (text == null) {
            return null;
        }
        if (options.isPast()) {
            throw ErrorResponses.badRequest(
                    "conflicting_parameters", "the past does not change: wait does not go with revision or at");
        }
        // A cache would make other clients wait for this response too.
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        return parsedWait(text);
    }

    static Duration parsedWait(String text) {
        return duration("wait", text, Duration.ZERO, MAX_WAIT);
    }

    /**
     * Parses a duration of a parameter, header or field.
     *
     * @throws ProblemException 400 when the text is not a duration, or is outside the range
     */
    public static Duration duration(String name, String text, Duration min, Duration max) {
        Duration duration = Quantity.duration(text);
        if (duration == null || duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    name + " must be a duration such as 1500ms or 1m30s, from " + Durations.format(min) + " to "
                            + Durations.format(max) + ", but is '" + ErrorResponses.excerpt(text, MAX_SHOWN) + "'");
        }
        return duration;
    }

    /** The fencing token of a lock. */
    public long fencingToken() {
        String text = parameters.text("token");
        if (text == null) {
            throw ErrorResponses.badRequest(
                    "missing_parameter", "token is missing, which is in the response that granted the lock");
        }
        return revision("token", text);
    }

    /**
     * The client of a request that may wait. After this call the node notices if the client disconnects before it has
     * its response.
     */
    public WaitingClient waitingClient() {
        expectLongRunning(exchange);
        Flow.of(exchange).probe();
        return new WaitingClient(
                Flow.of(exchange).departure(), authorization::isCurrent, () -> tryStay(Stay.Reason.REQUESTED));
    }

    /** See {@link io.trivet.server.flow.Transfers#lasting}. */
    public Quota lastingMemory() {
        return Flow.transfers(exchange).lasting();
    }

    /** Counts the memory of ranges that are built from keys of the body with this total length. */
    public void countRanges(long keyBytes) {
        Flow.memory(exchange).countCopies(FlowLimits.rangeBytes(keyBytes));
    }

    /** Counts memory that some work holds, until it completes. The result does not keep this request. */
    public <T> CompletableFuture<T> countUntilDone(long bytes, CompletableFuture<T> work) {
        RequestMemory memory = Flow.memory(exchange);
        memory.countCopies(bytes);
        return work.whenComplete((result, failure) -> memory.countCopies(0));
    }

    /** See {@link io.trivet.server.flow.RequestMemory#tryStay}. */
    public boolean tryStay(Stay.Reason reason) {
        return Flow.memory(exchange).tryStay(reason);
    }

    /** See {@link io.trivet.server.flow.RequestMemory#beforeWait}. */
    public void beforeWait(Pool awaited) {
        Flow.memory(exchange).beforeWait(awaited);
    }

    /** Waits until there is memory for a response with this much content. The result is false if there is none in time. */
    public CompletableFuture<Boolean> reserveResponse(long bytes) {
        return TimedRequest.timed(
                executor(),
                TimedRequest.Wait.MEMORY,
                () -> Flow.memory(exchange).reserveResponse(Flow.responseBytes(exchange, bytes)));
    }

    /** Counts the content of a response that is in memory already, and waits to be encoded. */
    public void countResponse(long bytes) {
        Flow.memory(exchange).takeResponse(Flow.responseBytes(exchange, bytes));
    }

    /**
     * Reserves the memory for a transaction with this number of {@linkplain PartLimit parts}, and then runs the work
     * that decodes it. Fails with 503 if there is none in time.
     */
    public <T> CompletableFuture<T> withParts(long parts, Supplier<CompletableFuture<T>> work) {
        if (Flow.memory(exchange).tryReserveTransaction(parts)) {
            return work.get();
        }
        return TimedRequest.timed(
                        executor(),
                        TimedRequest.Wait.MEMORY,
                        () -> Flow.memory(exchange).reserveTransaction(parts))
                .thenCompose(isGranted -> {
                    if (!isGranted) {
                        throw ErrorResponses.overloaded("too many large transactions are under way on this node");
                    }
                    return work.get();
                });
    }

    /** Keeps this request out of the slow-request log, as it is expected to take long. */
    public void expectLongRunning() {
        expectLongRunning(exchange);
    }

    /** Keeps a request out of the slow-request log, as its client has asked for a response that takes long. */
    public static void expectLongRunning(HttpServerExchange exchange) {
        TimedRequest thread = exchange.getAttachment(THREAD);
        if (thread != null) {
            thread.markLongRunning();
        }
    }

    /** Sets the request's subjects for the audit log, where its path and query do not name them. */
    public void setSubjects(Supplier<List<AuditSubject>> subjects) {
        exchange.putAttachment(AuditSubject.OF_BODY, subjects);
    }

    public ReadOptions readOptions() {
        Consistency consistency = consistency();
        String maxStale = parameters.text("max_stale");
        if (maxStale != null && consistency != Consistency.STALE) {
            throw ErrorResponses.badRequest("conflicting_parameters", "max_stale goes with consistency=stale only");
        }
        return new ReadOptions(
                consistency,
                maxStale == null ? null : duration("max_stale", maxStale, Duration.ZERO, MAX_STALE),
                minRevision(),
                revision("revision", parameters.text("revision")),
                at(),
                timeout(),
                queueTimeout());
    }

    private @Nullable Instant at() {
        String text = parameters.text("at");
        if (text == null) {
            return null;
        } else if (parameters.bytes("revision") != null) {
            throw ErrorResponses.badRequest("conflicting_parameters", "at does not go with revision");
        }
        try {
            Instant time = Instant.parse(text.replace(' ', '+')); // a query decodes the plus of an offset as a space
            return Instant.ofEpochMilli(time.toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException e) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    "at must be a time with its zone, such as 2026-01-31T12:00:00Z, but is '"
                            + ErrorResponses.excerpt(text, MAX_SHOWN) + "'");
        }
    }

    private Consistency consistency() {
        String text = parameters.text("consistency");
        if (text == null || text.equals("linearizable")) {
            return Consistency.LINEARIZABLE;
        } else if (text.equals("stale")) {
            return Consistency.STALE;
        }
        throw ErrorResponses.badRequest(
                "invalid_parameter", "consistency must be linearizable or stale, but is '" + text + "'");
    }

    /** Parses {@code Kv-Min-Revision}. It may be 0, as a client may echo the {@code Kv-Revision} of an empty store. */
    private long minRevision() {
        String text = singleHeader("Kv-Min-Revision");
        return "0".equals(text) ? 0 : revision("Kv-Min-Revision", text);
    }

    private static long revision(String name, @Nullable String text) {
        if (text == null) {
            return 0;
        }
        if (!text.matches("[1-9][0-9]{0,17}")) {
            throw ErrorResponses.badRequest("invalid_parameter", name + " must be a revision, a whole number from 1");
        }
        return Long.parseLong(text);
    }
}
