package io.trivet.client.http;

import io.trivet.client.http.wire.AbortedHandshakeException;
import io.trivet.client.http.wire.Failures;
import io.trivet.client.http.wire.Request;
import io.trivet.client.http.wire.Response;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * One call with its sequence of attempts. A failed attempt is retried through the next node, if it has certainly had no
 * effect, or a retry can have no second one.
 */
final class Exchange {
    /** The number of attempts that share the timeout, so that a frozen node does not use it up. */
    private static final int ATTEMPTS = 3;

    /** The longest timeout or wait that a node accepts. */
    private static final Duration MAX_SERVER_TIME = Duration.ofSeconds(60);

    /**
     * How long to wait on one node before trying another, because a node that holds a response back looks like a dead
     * one. A call that waits for a lock keeps its place.
     */
    private static final Duration MAX_WAIT_PER_NODE = Duration.ofSeconds(15);

    /**
     * How long to wait for a connection before a node's next address is tried too. It is at most a third of an
     * attempt's time.
     */
    private static final Duration NEXT_ADDRESS = Duration.ofSeconds(1);

    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final int MAX_DOUBLINGS = 4;
    private static final long ROTATION_PAUSE_MILLIS = 250;

    private final Transport transport;
    private final Call call;
    private final long waitNanos;
    private final long start;
    final CompletableFuture<CallResult> result = new CompletableFuture<>();

    private volatile @Nullable Request sending;

    /** When the current run of failures began. */
    private long failingSince;

    /** The token of the latest attempt. */
    private String token = "";

    private int attempts;
    private volatile boolean isUnsure;
    private @Nullable URI next;

    /** The most informative failure so far, which is the result if nothing better comes. */
    private @Nullable CallResult last;

    /** The nodes that did not respond to their last attempt, and why. */
    private final Map<URI, Throwable> silent = new LinkedHashMap<>();

    /** The nodes that get a second attempt, because the first may have failed only for its idle connection. */
    private final Set<URI> excused = new HashSet<>();

    Exchange(Transport transport, Call call) {
        this.transport = transport;
        this.call = call;
        this.start = transport.nanoTime();
        this.failingSince = start;
        this.waitNanos = nanos(call.wait);
        result.whenComplete((given, failure) -> {
            Request current = sending;
            if (current != null && (given == null || given.stream() == null)) {
                current.discard();
            }
        });
    }

    private static long nanos(Duration duration) {
        return duration.compareTo(Duration.ofDays(1000)) > 0
                ? Duration.ofDays(1000).toNanos()
                : duration.toNanos();
    }

    private static Duration shortest(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    void attempt() {
        if (result.isDone()) {
            return;
        }
        URI node = next != null ? next : transport.nodes().current();
        next = null;
        long now = transport.nanoTime();
        long left = failingSince + nanos(call.total()) - now;
        if (left <= 0) {
            end(
                    last != null
                            ? last
                            : CallResult.none(node, new HttpTimeoutException("there was no time left to ask"), false));
            return;
        }
        int shares = call.kind == Call.Kind.WRITE ? 1 : ATTEMPTS; // it is not retried without a response
        Duration share = Duration.ofNanos(Math.min(left, nanos(call.timeout) / shares));
        Duration time = call.preparation.isZero() ? share : call.preparation;
        Duration held = Duration.ofNanos(Math.max(0, start + waitNanos - now));
        boolean isPart = held.compareTo(MAX_WAIT_PER_NODE) > 0;
        Request request;
        try {
            request = request(node, time, shortest(held, MAX_SERVER_TIME));
            sending = request;
            call.attempts.incrementAndGet();
            if (call.kind == Call.Kind.WRITE && transport.repeats()) { // a dead one would leave its outcome unknown
                transport.connections().closeIdle(node);
            }
            transport.connections().send(request, shortest(time.dividedBy(3), NEXT_ADDRESS), call.takesPrecedence());
        } catch (Throwable e) { // an invalid header, or anything from the supplier of the token
            if (isUnsure) { // an earlier attempt may have been applied
                end(Objects.requireNonNullElseGet(last, () -> CallResult.none(node, e, true)));
            } else {
                result.completeExceptionally(e);
            }
            return;
        }
        if (result.isDone()) {
            request.discard();
        }
        CompletableFuture<Response> awaited = call.hedgedTimeout == null ? request.response() : hedge(request);
        Runnable giveUp = call.hedgedTimeout == null ? request::cancel : () -> awaited.cancel(false);
        Future<?> timer = transport.after(isPart ? MAX_WAIT_PER_NODE : held.plus(time), giveUp);
        BiConsumer<@Nullable Response, @Nullable Throwable> ended = (response, failure) -> {
            timer.cancel(false);
            if (result.isDone()) { // no caller waits any more
                return;
            }
            boolean isOver = isPart && failure != null && Failures.unwrap(failure) instanceof CancellationException;
            if (isOver || (!held.isZero() && transport.nanoTime() - now > time.toNanos())) {
                failingSince = transport.nanoTime(); // the node was healthy until now
            }
            if (isOver) {
                isUnsure |= call.kind != Call.Kind.READ && request.stop();
                next = transport.nodes().after(node);
                attempt();
            } else {
                decide(
                        response != null ? CallResult.of(node, response) : none(request, failure, time),
                        suggestsDeadConnection(request, response));
            }
        };
        awaited.whenComplete((response, failure) -> {
                    if (suggestsDeadConnection(request, response)) {
                        transport.connections().closeIdleOlderThan(request);
                    }
                })
                .whenCompleteAsync(ended, transport::run);
    }

    /** A proxy may close an idle connection with a 408, which can cross the request. */
    private static boolean suggestsDeadConnection(Request request, @Nullable Response response) {
        return request.tookIdleConnection() && (response == null || response.status() == 408);
    }

    /**
     * Returns the response of a request, in a future that can be cancelled alone. A response that comes after that can
     * still complete the call.
     */
    private CompletableFuture<Response> hedge(Request request) {
        CompletableFuture<Response> awaited = request.response().copy();
        result.whenComplete((given, failure) -> request.cancel());
        awaited.whenComplete((response, givenUp) -> {
            if (givenUp != null) {
                request.response()
                        .thenAcceptAsync(late -> acceptLate(CallResult.of(request.node(), late)), transport::run);
            }
        });
        return awaited;
    }

    private void acceptLate(CallResult late) {
        if (late.isDecided()) {
            result.complete(late);
        }
    }

    private Request request(URI node, Duration time, Duration held) {
        // The node should time out first, as its own response says more than none.
        Duration serverTime = shortest(time.multipliedBy(4).dividedBy(5), MAX_SERVER_TIME);
        Map<String, String> headers = new LinkedHashMap<>(call.headers);
        token = transport.token().current();
        if (!token.isEmpty()) {
            headers.put("Authorization", "Bearer " + token);
        }
        return new Request(
                node, call.method, call.target(serverTime, held), headers, call.body.apply(held), call.isStreamed);
    }

    private static CallResult none(Request request, @Nullable Throwable failure, Duration time) {
        Throwable cause = failure == null
                ? new IllegalStateException("there is neither a response nor a failure")
                : Failures.unwrap(failure);
        // With TLS 1.3 a node may refuse the client's certificate after the request has arrived, which it then ignores.
        boolean mayHaveArrived = request.stop() && !(cause instanceof SSLHandshakeException);
        return CallResult.none(
                request.node(),
                cause instanceof CancellationException
                        ? new HttpTimeoutException("no complete response in " + time.toMillis() + " ms")
                        : cause,
                mayHaveArrived);
    }

    private void decide(CallResult given, boolean mayBeDeadConnection) {
        if (last == null || given.informativeness() >= last.informativeness()) {
            last = given;
        }
        if (given.cause() == null) {
            silent.remove(given.node());
        } else {
            silent.put(given.node(), given.cause());
        }
        if (call.kind != Call.Kind.READ && !given.isDecided() && !given.isCertainlyNotDone()) {
            isUnsure = true;
        }
        int nodes = transport.nodes().size();
        boolean mayRepeat = transport.repeats() && (call.kind != Call.Kind.WRITE || !isUnsure);
        if (mayRepeat && awaitsRotation(given)) {
            transport.nodes().failed(given.node()); // the nodes reload a root token one by one
            pause(ROTATION_PAUSE_MILLIS);
            return;
        } else if (call.isEnough(given) || !mayRepeat) {
            end(given);
            return;
        } else if (mayBeDeadConnection && excused.add(given.node())) {
            if (given.cause() instanceof HttpTimeoutException) { // the node may as well be frozen
                transport.nodes().failed(given.node());
            }
            attempt();
            return;
        }
        attempts++;
        if (attempts >= nodes
                && (given.isPersistentFailure()
                        || call.givesUpAfterOneRound(silent.size() == nodes)
                        || (transport.failsFast() && !isUnsure && allRefuseConnections()))) {
            end(last);
            return;
        }
        if (given.isRateLimit()) {
            pause(Math.max(1, given.number("Retry-After")) * 1000);
            return;
        }
        transport.nodes().failed(given.node());
        if (attempts % nodes != 0) {
            attempt();
        } else {
            long maxPause = FIRST_PAUSE_MILLIS << Math.min(attempts / nodes, MAX_DOUBLINGS);
            pause(ThreadLocalRandom.current().nextLong(maxPause / 2, maxPause));
        }
    }

    /** A hedged call does not wait, because the tenure that it is for retries it, and must know why it fails. */
    private boolean awaitsRotation(CallResult given) {
        return given.status() == 401
                && call.hedgedTimeout == null
                && transport.token().mayBeRotating(token);
    }

    private boolean allRefuseConnections() {
        return silent.size() == transport.nodes().size()
                && silent.values().stream()
                        .allMatch(cause ->
                                cause instanceof ConnectException || cause instanceof AbortedHandshakeException);
    }

    private void pause(long millis) {
        Duration pause = Duration.ofMillis(millis);
        if (last != null && transport.nanoTime() + pause.toNanos() - failingSince > nanos(call.total())) {
            end(last);
        } else {
            transport.after(pause, this::attempt);
        }
    }

    private void end(CallResult given) {
        Map<URI, Throwable> nodes = silent.isEmpty() ? given.silent() : Collections.unmodifiableMap(silent);
        CallResult ended = given.ended(isUnsure && !given.isDecided(), nodes);
        transport.noteIncarnation(ended);
        transport.token().note(ended);
        result.complete(
                call.goneCode != null && ended.code().equals("compacted") ? ended.withCode(call.goneCode) : ended);
    }

    /** Fails the call, because the client is closed. */
    void abandon() {
        Request current = sending;
        boolean mayBeDone = isUnsure || (current != null && current.stop());
        CallResult none = CallResult.none(
                transport.nodes().current(), new CancellationException("the client is closed"), mayBeDone);
        result.complete(none.ended(call.kind != Call.Kind.READ && mayBeDone, none.silent()));
    }
}
