package io.trivet.client.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A request to the cluster, independent of the node that receives it. One thread builds it, and then it is sent. */
public final class Call {
    static final String INCARNATION = "Kv-Incarnation";

    private static final byte[] NOTHING = {};

    /** Whether a request may be retried when its outcome is unknown. */
    public enum Kind {
        /** The request changes nothing, so it can be retried. */
        READ,
        /** A retry has no second effect: the request has an {@code Idempotency-Key}, or is harmless to repeat. */
        REPEATABLE_WRITE,
        /** The request must not be retried. */
        WRITE
    }

    final String method;
    final Kind kind;
    final Map<String, String> headers = new LinkedHashMap<>();
    private final StringBuilder target;
    final AtomicInteger attempts = new AtomicInteger();
    private char separator = '?';
    Function<Duration, byte[]> body = wait -> NOTHING;
    Duration timeout;
    Duration wait = Duration.ZERO;
    Duration preparation = Duration.ZERO;
    boolean hasTimeoutParameter = true;

    /** Null unless the call is {@link #hedged}. */
    @Nullable Duration hedgedTimeout;

    private boolean isUrgent;
    private @Nullable Predicate<CallResult> isEnough;
    boolean isStreamed;

    /** The error code for a cluster that the call is not {@linkplain #boundTo bound to}; null if there is no such cluster. */
    @Nullable String goneCode;

    /**
     * @param path percent-encoded
     * @param timeout how long the call may take, with all its retries
     */
    public Call(Kind kind, String method, String path, Duration timeout) {
        this.kind = kind;
        this.method = method;
        this.target = new StringBuilder(path);
        this.timeout = Objects.requireNonNull(timeout, "timeout");
    }

    /** Adds a parameter. */
    public Call query(String name, String value) {
        return query(name, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a parameter that need not be text. */
    public Call query(String name, byte[] value) {
        String latin1 = new String(value, StandardCharsets.ISO_8859_1);
        target.append(separator)
                .append(name)
                .append('=')
                .append(URLEncoder.encode(latin1, StandardCharsets.ISO_8859_1));
        separator = '&';
        return this;
    }

    public Call header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /**
     * Lets the call fail in another cluster incarnation, where its revision or fencing token may be that of something else.
     *
     * @param incarnation as in {@link CallResult#incarnation}; empty binds nothing
     * @param code the error code with which it then fails: the one that says that the thing is gone
     */
    public Call boundTo(String incarnation, String code) {
        if (!incarnation.isEmpty()) {
            header(INCARNATION, incarnation);
            goneCode = code;
        }
        return this;
    }

    /** @param bytes must not change any more */
    public Call body(byte[] bytes) {
        this.body = wait -> bytes;
        return this;
    }

    /** Lets a node hold the response back for this time, in addition to the timeout. */
    public Call waitingFor(Duration time) {
        this.wait = time;
        return this;
    }

    /** Lets a node hold the response back for this time, for a request that has the wait in its body. */
    public Call waitingFor(Duration time, Function<Duration, byte[]> newBody) {
        this.wait = time;
        this.body = newBody;
        return this;
    }

    /** Lets a node work for this time before it responds; the timeout then applies to nodes that fail. */
    public Call preparedIn(Duration time) {
        this.preparation = time;
        return this;
    }

    /** Omits the query parameter {@code timeout}, which the route does not accept. */
    public Call withoutTimeoutParameter() {
        hasTimeoutParameter = false;
        return this;
    }

    /** Delivers the body of a 200 as {@link CallResult#stream}, such as for a {@link Download}. */
    public Call streamed() {
        isStreamed = true;
        return this;
    }

    /** Exempts the call from queueing behind others, which could cost a lock. */
    public Call urgent() {
        isUrgent = true;
        return this;
    }

    /**
     * Keeps a slow attempt open while the next one begins, and takes the first response. So the call outlasts a slow disk, and leaves a frozen
     * node as early as any other. It must be safe to repeat.
     *
     * @param total how long the call may take; its timeout only paces the attempts
     */
    Call hedged(Duration total) {
        hedgedTimeout = total;
        return withoutTimeoutParameter();
    }

    /** How long the call may take, with all its attempts. */
    Duration total() {
        return hedgedTimeout == null ? timeout : hedgedTimeout;
    }

    /**
     * Tries each node once, until one returns a result that matches. By default, the call is retried for as long as
     * that can help.
     */
    public Call untilOneGives(Predicate<CallResult> condition) {
        this.isEnough = condition;
        return this;
    }

    /** Whether it was sent more than once, so that an earlier attempt may still be in flight. */
    public boolean wasRetried() {
        return attempts.get() > 1;
    }

    boolean isEnough(CallResult given) {
        return isEnough == null ? !given.isTemporary() : isEnough.test(given);
    }

    /**
     * Whether the call gives up after trying each node once. A write that cannot be retried usually comes from an
     * operator, who wants to know at once that no node responds.
     */
    boolean givesUpAfterOneRound(boolean areAllSilent) {
        return isEnough != null || (kind == Kind.WRITE && areAllSilent);
    }

    /** Whether the call gets the next free connection. A wait for a lock does not, as it would keep that for long. */
    boolean takesPrecedence() {
        return isUrgent && wait.isZero();
    }

    /** Whether the call counts toward the concurrency limit. */
    boolean countsTowardLimit() {
        return !isUrgent && !isStreamed && wait.isZero();
    }

    /**
     * @param serverTimeout how long the node may take
     * @param held how long it may hold the response back
     */
    String target(Duration serverTimeout, Duration held) {
        StringBuilder all = new StringBuilder(target);
        char next = separator;
        if (method.equals("GET") && !wait.isZero()) {
            all.append(next).append("wait=").append(held.toMillis()).append("ms");
            next = '&';
        }
        if (hasTimeoutParameter) {
            all.append(next)
                    .append("timeout=")
                    .append(Math.max(1, serverTimeout.toMillis()))
                    .append("ms");
        }
        return all.toString();
    }
}
