package io.trivet.client;

import io.trivet.client.http.Call;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.Download;
import io.trivet.client.http.Lines;
import io.trivet.client.http.Transport;
import io.trivet.client.http.wire.BodyStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers changes to a listener until it is closed. After a failure it resumes through another node, and neither misses nor repeats a
 * change. Thread-safe.
 *
 * <pre>{@code
 * Watch watch = client.watch(Range.prefix("config/"), event -> System.out.println(event.changes()));
 * watch.ended().join(); // until it is closed, or fails
 * }</pre>
 *
 * <p>The listener receives one event at a time, on a callback thread of the client. It may block: the node then waits.
 *
 * <p>The watch cannot resume if its next change is compacted, which takes at least five minutes by default, or if the cluster was restored,
 * taken over or replaced. With {@link WatchOptions#initial} it then starts again with {@link WatchEvent.Kind#RESET}. Otherwise it fails
 * with the code {@code compacted}.
 *
 * <p>A failure, or an exception in the listener, stops the watch, and {@link #ended} fails with it. If the program has never called
 * {@code ended()}, the uncaught exception handler of a callback thread receives it too.
 *
 * @see Cache
 */
public final class Watch implements AutoCloseable {
    private static final int MIN_PAUSE_MILLIS = 20;
    private static final int MAX_PAUSE_MILLIS = 300;

    /** A node sends an idle watch its progress every ten seconds. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private final Transport transport;
    private final Range range;
    private final WatchOptions options;
    private final Duration timeout;
    private final WatchParser parser;
    private final CompletableFuture<Watch> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Supplier<CompletableFuture<Void>> sharedEnd;

    /** The call that connects, or else the download of its response. */
    private volatile Future<?> step = CompletableFuture.completedFuture(null);

    /** Whether the program has called {@link #ended()}. */
    private volatile boolean isObserved;

    /** The most bytes that one connection has brought. */
    private volatile long furthest;

    /** When {@link #furthest} last grew, or else when the watch was requested. */
    private volatile long advancedNanos;

    private Watch(
            Transport transport, Range range, WatchOptions options, Duration timeout, Consumer<WatchEvent> listener) {
        this.transport = transport;
        this.range = Objects.requireNonNull(range, "range");
        this.options = options;
        this.timeout = timeout;
        this.advancedNanos = transport.nanoTime();
        Objects.requireNonNull(listener, "listener");
        this.parser = new WatchParser(event -> deliver(listener, event), options.hasProgress(), options.incarnation());
        this.sharedEnd = transport.callbacks().share(ended);
    }

    private void deliver(Consumer<WatchEvent> listener, WatchEvent event) {
        if (ended.isDone()) {
            return;
        }
        try {
            listener.accept(event);
        } catch (Throwable e) { // a listener may throw anything, declared or not
            fail(e);
        }
    }

    /** Opens a watch. Completes once no change can be missed. */
    static CompletableFuture<Watch> open(
            Transport transport, Range range, WatchOptions options, Duration timeout, Consumer<WatchEvent> listener) {
        Watch watch = new Watch(transport, range, options, timeout, listener);
        watch.connect();
        Runnable deregister = transport.atClose(watch::close);
        watch.ended.whenComplete((done, failure) -> {
            deregister.run();
            watch.step.cancel(false);
        });
        watch.opened.whenComplete((done, failure) -> {
            if (failure != null) { // perhaps no caller waits for it any more
                watch.close();
            }
        });
        return watch.opened;
    }

    private void connect() {
        if (ended.isDone()) {
            return;
        }
        Call call = new Call(Call.Kind.READ, "GET", "/v1/watch", timeout)
                .header("Accept", "application/x-ndjson")
                .streamed();
        range.forEach((name, bound) -> call.query(name, Keys.bytes(bound)));
        long last = parser.last();
        options.addTo(call, last);
        if (last >= 0 || !options.isInitial()) { // otherwise any cluster's state will do
            call.boundTo(parser.incarnation(), "compacted");
        }
        begin(transport.send(call)).whenComplete(this::connected);
    }

    private <T> CompletableFuture<T> begin(CompletableFuture<T> next) {
        step = next;
        if (ended.isDone()) {
            next.cancel(false);
        }
        return next;
    }

    private void connected(@Nullable CallResult response, @Nullable Throwable failure) {
        if (failure instanceof CancellationException) {
            fail(new TrivetException("the client is closed", failure));
        } else if (response == null) {
            fail(Objects.requireNonNull(failure));
        } else if (response.stream() != null) {
            receive(response, response.stream());
        } else if (response.isTemporary() && opened.isDone()) {
            reconnect();
        } else {
            fail(TrivetException.of(response));
        }
    }

    private void receive(CallResult response, BodyStream body) {
        boolean isFirst = parser.last() < 0;
        parser.opened(isFirst && options.isInitial(), response.incarnation());
        if (isFirst && options.beginsNow()) {
            if (response.headers().firstValue("Kv-Revision").isEmpty()) {
                body.close();
                fail(new TrivetException("what responds at " + response.node() + " is no Trivet node", 200, ""));
                return;
            }
            parser.beginAfter(response.number("Kv-Revision"));
        }
        opened.complete(this);
        begin(Download.start(transport, body, SILENCE, sink()))
                .whenComplete((done, cause) -> disconnected(response, cause));
    }

    private Download.Sink sink() {
        Lines lines = new Lines(parser::line);
        AtomicLong received = new AtomicLong();
        return piece -> {
            if (received.addAndGet(piece.length) > furthest) {
                furthest = received.get();
                advancedNanos = transport.nanoTime();
            }
            lines.accept(piece);
        };
    }

    /** How long the initial records have got no further. They start again with each connection, and what is repeated is no progress. */
    Duration stalledFor() {
        return Duration.ofNanos(transport.nanoTime() - advancedNanos);
    }

    private void disconnected(CallResult response, @Nullable Throwable cause) {
        if (parser.last() >= options.until()) {
            ended.complete(null);
        } else if (cause instanceof IOException || cause == null) {
            transport.avoid(response.node());
            reconnect();
        } else if (!(cause instanceof CancellationException)) { // such as when the server is not a Trivet node
            fail(cause);
        }
    }

    /** Pauses first, as many watches may have lost the same node. */
    private void reconnect() {
        int pause = ThreadLocalRandom.current().nextInt(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
        transport.after(Duration.ofMillis(pause), this::connect);
    }

    private void fail(Throwable cause) {
        boolean isUnnoticed = ended.completeExceptionally(cause) && !isObserved && !transport.isClosed();
        if (!opened.completeExceptionally(cause) && isUnnoticed) {
            transport.callbacks().execute(() -> {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
            });
        }
    }

    /**
     * Returns the cluster incarnation that the events' revisions belong to. A program that stores a revision to resume at stores this too,
     * for {@link WatchOptions#from(long, String)}. It changes only with a {@link WatchEvent.Kind#SYNCED} event.
     */
    public String incarnation() {
        return parser.incarnation();
    }

    /**
     * Returns a future that completes when the watch is closed or has reached {@link WatchOptions#until}. It fails if the watch does.
     * Callers share it, so it cannot be cancelled or completed, and {@code orTimeout} returns another.
     */
    public CompletableFuture<Void> ended() {
        isObserved = true;
        return sharedEnd.get();
    }

    /** Stops the watch. The listener is not called again, but may still be handling its last event. */
    @Override
    public void close() {
        ended.complete(null);
    }
}
