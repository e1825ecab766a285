package io.trivet.client.http;

import io.trivet.client.http.wire.HttpConnections;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to a cluster. Thread-safe; no method blocks. It uses only its own threads, whose number is bounded:
 *
 * <ul>
 *   <li>one for all sockets, and one for the timers;
 *   <li>workers, which complete this class's futures, retry and renew. <b>What runs there must not block.</b> Of the program's code they run
 *       only the supplier of the token;
 *   <li>a few that resolve names and verify certificates;
 *   <li>{@link Callbacks}, for the program's code.
 * </ul>
 */
public final class Transport implements AutoCloseable {
    /** The limit of concurrent calls, each of which holds a connection. */
    private static final int MAX_CALLS = 256;

    private static final int MAX_WAITING_CALLS = 10_000;

    private static final int WORKER_THREADS = 4;
    private static final int HANDSHAKE_THREADS = 2;

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);

    private final Nodes nodes;
    private final BearerToken token;
    private final boolean repeats;
    private final boolean failsFast;
    private final Clock clock;
    private final ClientThreads threads = new ClientThreads();
    private final ExecutorService workers = ClientThreads.pool(threads.named("worker"), WORKER_THREADS);
    private final ExecutorService connectors;
    private final Callbacks callbacks = new Callbacks(threads.named("callback"), this::after);
    private final HttpConnections connections;
    private final Gate gate = new Gate(MAX_CALLS, MAX_WAITING_CALLS, workers);
    private final Set<Runnable> atClose = ConcurrentHashMap.newKeySet();

    /**
     * A reference count: one for the program until it closes the client, and one for each release that must finish even
     * after that.
     */
    private final AtomicInteger users = new AtomicInteger(1);

    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile String incarnation = "";

    /**
     * @param nodes such as {@code http://10.0.0.1:8001}, in the order in which they are tried
     * @param tls null for the JDK's trust store
     * @param connectTimeout for a connection, including the TLS handshake
     * @param token for each request; empty for none
     * @param repeats whether a failed call may be retried
     * @param failsFast whether a call fails as soon as every node refuses connections
     * @param clock is stopped when the transport is closed
     */
    public Transport(
            List<URI> nodes,
            @Nullable SSLContext tls,
            Duration connectTimeout,
            Supplier<String> token,
            boolean repeats,
            boolean failsFast,
            Clock clock) {
        this.nodes = new Nodes(nodes);
        this.clock = clock;
        this.token = new BearerToken(token);
        this.repeats = repeats;
        this.failsFast = failsFast;
        SSLContext context = tls != null ? tls : defaultTls(nodes);
        connectors = ClientThreads.pool(threads.named("connect"), nodes.size() + HANDSHAKE_THREADS);
        connections = new HttpConnections(threads.named("io"), connectors, clock::after, context, connectTimeout);
    }

    /** Returns the JDK's default context, or null if no node has TLS, as the trust store takes a while to load. */
    private static @Nullable SSLContext defaultTls(List<URI> nodes) {
        if (nodes.stream().noneMatch(node -> node.getScheme().equals("https"))) {
            return null;
        }
        try {
            return SSLContext.getDefault();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no TLS", e);
        }
    }

    /**
     * Sends a call, and completes with its result, whatever the status. Cancelling the future cancels the call. It
     * fails only if the request cannot be sent at all.
     */
    public CompletableFuture<CallResult> send(Call call) {
        Exchange exchange = new Exchange(this, call);
        CompletableFuture<CallResult> response = exchange.result;
        Runnable deregister = atClose(exchange::abandon);
        response.whenComplete((given, failure) -> deregister.run());
        if (!call.countsTowardLimit()) {
            exchange.attempt();
        } else if (!gate.enter(() -> {
            response.whenComplete((given, failure) -> gate.leave());
            exchange.attempt();
        })) {
            response.complete(CallResult.none(
                    nodes.current(),
                    new RejectedExecutionException("too many calls of this client are under way"),
                    false));
        }
        return response;
    }

    /**
     * Releases a lock or a lease. An attempt is finished even if the client is closed meanwhile, because others wait
     * for it.
     *
     * @param call finds out what there is to release, or releases it itself
     * @param next the call that follows from the response; null for none
     * @param mayBeTaken while this holds and the client is open, a failed attempt is retried
     * @return completes after the first attempt, and never fails
     */
    public CompletableFuture<Void> giveBack(
            Call call, Function<CallResult, @Nullable Call> next, BooleanSupplier mayBeTaken) {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return finish(call)
                .thenCompose(response -> {
                    Call following = next.apply(response);
                    return following == null ? CompletableFuture.completedFuture(response) : finish(following);
                })
                .handle((response, failure) -> {
                    if (response == null || !response.isFinal()) {
                        after(RETRY_PAUSE, () -> retry(call, next, mayBeTaken));
                    }
                    leave();
                    return null;
                });
    }

    private void retry(Call call, Function<CallResult, @Nullable Call> next, BooleanSupplier mayBeTaken) {
        if (!closed.get() && mayBeTaken.getAsBoolean()) {
            call.timeout = RETRY_TIMEOUT; // the first one may be too short for any response
            giveBack(call, next, mayBeTaken);
        }
    }

    private CompletableFuture<CallResult> finish(Call call) {
        Exchange exchange = new Exchange(this, call);
        exchange.attempt();
        return exchange.result;
    }

    /**
     * Sends a call and maps its result. Cancelling the future cancels the call.
     *
     * @param result may throw
     */
    public <T> CompletableFuture<T> send(Call call, Function<CallResult, T> result) {
        CompletableFuture<CallResult> response = send(call);
        CompletableFuture<T> made = response.thenApply(result);
        made.whenComplete((done, failure) -> response.cancel(false));
        return made;
    }

    /**
     * Registers a task to run when the client is closed, or runs it at once if it already is.
     *
     * @return deregisters the task
     */
    public Runnable atClose(Runnable end) {
        Runnable own = () -> end.run(); // the same task may be registered twice
        atClose.add(own);
        if (closed.get()) {
            own.run();
        }
        return () -> atClose.remove(own);
    }

    /** Runs a task on a worker, after a delay. */
    public Future<?> after(Duration delay, Runnable task) {
        return clock.after(delay, () -> workers.execute(task));
    }

    /** The time of this client's {@link Clock}. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    /** Sends the next calls to another node. */
    public void avoid(URI node) {
        nodes.failed(node);
    }

    /** The cluster incarnation that has served the latest call; empty if no response has named one. */
    public String incarnation() {
        return incarnation;
    }

    /** Must precede the completion of the call. A node that cannot serve does not count, as it may be left from a former cluster. */
    void noteIncarnation(CallResult response) {
        String named = response.incarnation();
        if (!named.isEmpty() && !response.isTemporary()) {
            incarnation = named;
        }
    }

    Nodes nodes() {
        return nodes;
    }

    HttpConnections connections() {
        return connections;
    }

    /** Runs a task on a worker. */
    void run(Runnable task) {
        workers.execute(task);
    }

    public ClientThreads threads() {
        return threads;
    }

    public Callbacks callbacks() {
        return callbacks;
    }

    BearerToken token() {
        return token;
    }

    /** True from the start of {@link #close}, before any call has failed. */
    public boolean isClosed() {
        return closed.get();
    }

    /** Whether a failed call may be retried. */
    public boolean repeats() {
        return repeats;
    }

    /** Whether a call fails as soon as every node refuses connections. */
    boolean failsFast() {
        return failsFast;
    }

    /**
     * Fails all calls, whose writes may have been applied. Releases in progress are finished first, in the background.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            atClose.forEach(Runnable::run);
            leave();
        }
    }

    private void leave() {
        if (users.decrementAndGet() > 0) {
            return;
        }
        clock.stop();
        connections.close();
        connectors.shutdown();
        workers.shutdown();
        callbacks.shutdown();
    }
}
