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
    /** Each has a connection while it lasts. */
    private static final int MAX_CALLS = 256;

    private static final int MAX_WAITING_CALLS = 10_000;

    private static final int WORKER_THREADS = 4;
    private static final int HANDSHAKE_THREADS = 2;

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);

    private final Nodes nodes;
    private final Supplier<String> token;
    private final boolean repeats;
    private final boolean failsFast;
    private final Clock clock;
    private final ExecutorService workers = ClientThreads.pool(ClientThreads.named("worker"), WORKER_THREADS);
    private final ExecutorService connectors;
    private final Callbacks callbacks = new Callbacks();
    private final HttpConnections connections;
    private final Gate gate = new Gate(MAX_CALLS, MAX_WAITING_CALLS, workers);
    private final Set<Runnable> atClose = ConcurrentHashMap.newKeySet();

    /** The program, until it closes the client, and each thing that is finished all the same. */
    private final AtomicInteger users = new AtomicInteger(1);

    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * @param nodes such as {@code http://10.0.0.1:8001}, in the order in which they are tried
     * @param tls null for what the JDK trusts
     * @param connectTimeout for a connection, with the handshake of TLS
     * @param token for each request; empty for none
     * @param repeats whether a failed call may be sent again
     * @param failsFast whether it ends when every node refuses connections
     */
    public Transport(
            List<URI> nodes,
            @Nullable SSLContext tls,
            Duration connectTimeout,
            Supplier<String> token,
            boolean repeats,
            boolean failsFast) {
        this(nodes, tls, connectTimeout, token, repeats, failsFast, new SystemClock(ClientThreads.named("timer")));
    }

    /** The same with another clock, which is stopped when this is closed. */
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
        this.token = token;
        this.repeats = repeats;
        this.failsFast = failsFast;
        SSLContext context = tls != null ? tls : defaultTls(nodes);
        connectors = ClientThreads.pool(ClientThreads.named("connect"), nodes.size() + HANDSHAKE_THREADS);
        connections = new HttpConnections(ClientThreads.named("io"), connectors, clock::after, context, connectTimeout);
    }

    /** What the JDK trusts takes a while to load, so it is left alone where it is not needed. */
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

    /** The answer, whatever it is. Cancelling the future ends the call. It fails only if the request cannot be sent at all. */
    public CompletableFuture<Answer> send(Call call) {
        Exchange exchange = new Exchange(this, call);
        CompletableFuture<Answer> answer = exchange.answer;
        Runnable forget = atClose(exchange::abandon);
        answer.whenComplete((given, failure) -> forget.run());
        if (!call.isOrdinary()) {
            exchange.attempt();
        } else if (!gate.enter(() -> {
            answer.whenComplete((given, failure) -> gate.leave());
            exchange.attempt();
        })) {
            answer.complete(Answer.none(
                    nodes.current(),
                    new RejectedExecutionException("too many calls of this client are under way"),
                    false));
        }
        return answer;
    }

    /**
     * Gives something back, such as a lock. An attempt is finished even if the client is closed meanwhile, because others wait for it.
     *
     * @param call finds out what there is to give back, or gives it back itself
     * @param next the call that follows from the response; null for none
     * @param mayBeTaken while this holds and the client is open, a failed attempt is retried
     * @return completes after the first attempt, and never fails
     */
    public CompletableFuture<Void> giveBack(
            Call call, Function<Answer, @Nullable Call> next, BooleanSupplier mayBeTaken) {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return finish(call)
                .thenCompose(answer -> {
                    Call following = next.apply(answer);
                    return following == null ? CompletableFuture.completedFuture(answer) : finish(following);
                })
                .handle((answer, failure) -> {
                    if (answer == null || !answer.isFinal()) {
                        after(RETRY_PAUSE, () -> retry(call, next, mayBeTaken));
                    }
                    leave();
                    return null;
                });
    }

    private void retry(Call call, Function<Answer, @Nullable Call> next, BooleanSupplier mayBeTaken) {
        if (!closed.get() && mayBeTaken.getAsBoolean()) {
            call.timeout = RETRY_TIMEOUT; // the first one may be too short for any response
            giveBack(call, next, mayBeTaken);
        }
    }

    private CompletableFuture<Answer> finish(Call call) {
        Exchange exchange = new Exchange(this, call);
        exchange.attempt();
        return exchange.answer;
    }

    /**
     * Sends a call and makes something of its answer. Cancelling the future ends the call.
     *
     * @param result may throw
     */
    public <T> CompletableFuture<T> send(Call call, Function<Answer, T> result) {
        CompletableFuture<Answer> answer = send(call);
        CompletableFuture<T> made = answer.thenApply(result);
        made.whenComplete((done, failure) -> answer.cancel(false));
        return made;
    }

    /**
     * Has something end with the client, at once if that is closed.
     *
     * @return forgets it
     */
    public Runnable atClose(Runnable end) {
        Runnable own = () -> end.run(); // the same method may be there for several
        atClose.add(own);
        if (closed.get()) {
            own.run();
        }
        return () -> atClose.remove(own);
    }

    /** Runs something later, on a worker. */
    public Future<?> after(Duration delay, Runnable task) {
        return clock.after(delay, () -> workers.execute(task));
    }

    /** The time of this client's {@link Clock}. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    /** Has the next calls go to another node. */
    public void avoid(URI node) {
        nodes.failed(node);
    }

    Nodes nodes() {
        return nodes;
    }

    HttpConnections connections() {
        return connections;
    }

    /** Runs something on a worker. */
    void run(Runnable task) {
        workers.execute(task);
    }

    public Callbacks callbacks() {
        return callbacks;
    }

    String token() {
        return BearerToken.clean(token.get());
    }

    /** True from the start of {@link #close}, before anything has ended. */
    public boolean isClosed() {
        return closed.get();
    }

    /** Whether a failed call may be sent again. */
    public boolean repeats() {
        return repeats;
    }

    /** Whether a call ends when every node refuses connections. */
    boolean failsFast() {
        return failsFast;
    }

    /** Ends all calls, whose writes may have been done. What is being given back is finished first, in the background. */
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
