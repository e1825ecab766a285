package io.trivet.client;

import io.trivet.client.http.Answer;
import io.trivet.client.http.Call;
import io.trivet.client.http.Download;
import io.trivet.client.http.Lines;
import io.trivet.client.http.Transport;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers changes to a listener until it is closed. After a failure it resumes through another node, and neither misses nor repeats a
 * change.
 *
 * <pre>{@code
 * Watch watch = client.watch(Range.prefix("config/"), event -> System.out.println(event.changes()));
 * watch.ended().join(); // until it is closed, or fails
 * }</pre>
 *
 * <p>The listener is called by one thread at a time. While it is busy nothing more is read, and the node waits; so it may take its time,
 * until the cluster compacts its next change: five minutes, or more.
 *
 * <p>What it throws ends the watch: {@link #ended} fails with it. If the program has not asked for that yet, the thread's handler of uncaught
 * exceptions gets it too, which prints it unless the program has another one.
 */
public final class Watch implements AutoCloseable {
    private static final int MIN_PAUSE_MILLIS = 20;
    private static final int MAX_PAUSE_MILLIS = 300;

    /** A node that has nothing else to say says so every ten seconds. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private final Transport transport;
    private final Range range;
    private final WatchOptions options;
    private final Duration timeout;
    private final WatchParser parser;
    private final CompletableFuture<Watch> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Download download;

    /** Whether the program can notice how it ends. */
    private volatile boolean isLookedAt;

    private Watch(
            Transport transport, Range range, WatchOptions options, Duration timeout, Consumer<WatchEvent> listener) {
        this.transport = transport;
        this.range = range;
        this.options = options;
        this.timeout = timeout;
        this.parser = new WatchParser(event -> tell(listener, event));
    }

    private void tell(Consumer<WatchEvent> listener, WatchEvent event) {
        if (ended.isDone()) {
            return;
        }
        try {
            listener.accept(event);
        } catch (Throwable e) { // it may be of any kind, whatever is declared
            if (ended.completeExceptionally(e) && !isLookedAt) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        }
    }

    /** Completes once no change is missed any more. */
    static CompletableFuture<Watch> open(
            Transport transport, Range range, WatchOptions options, Duration timeout, Consumer<WatchEvent> listener) {
        Watch watch = new Watch(transport, range, options, timeout, listener);
        Runnable forget = transport.atClose(watch::close);
        watch.ended.whenComplete((done, failure) -> {
            forget.run();
            watch.endDownload();
        });
        watch.opened.whenComplete((done, failure) -> {
            if (failure != null) { // perhaps no caller waits for it any more
                watch.close();
            }
        });
        watch.connect();
        return watch.opened;
    }

    private void connect() {
        if (ended.isDone()) {
            return;
        }
        Call call = new Call(Call.Kind.READ, "GET", "/v1/watch", timeout)
                .header("Accept", "application/x-ndjson")
                .receiver(this::receive);
        range.forEach((name, bound) -> call.query(name, Keys.bytes(bound)));
        options.addTo(call, parser.last());
        transport.send(call).whenComplete(this::answered);
    }

    private BodySubscriber<byte[]> receive(ResponseInfo info) {
        endDownload(); // of an answer that came too late
        boolean isFirst = parser.last() < 0;
        parser.opened(isFirst && options.isInitial());
        if (isFirst && options.beginsNow()) {
            parser.beginBehind(info.headers().firstValueAsLong("Kv-Revision").orElseThrow());
        }
        Download next = new Download(transport, SILENCE, new Lines(parser::line));
        download = next;
        return next;
    }

    private void endDownload() {
        Download current = download;
        if (current != null) {
            current.end().cancel(false);
        }
    }

    private void answered(@Nullable Answer answer, @Nullable Throwable failure) {
        Download current = download;
        if (answer == null) {
            fail(failure == null ? new IllegalStateException("there is neither answer nor failure") : failure);
        } else if (answer.status() == 200 && current != null) {
            transport.run(() -> opened.complete(this)); // the caller may be busy for long, and so may the listener
            current.begin().whenComplete((done, cause) -> disconnected(answer, cause));
            if (ended.isDone()) {
                endDownload();
            }
        } else if (answer.isTemporary() && opened.isDone()) {
            reconnect();
        } else {
            fail(TrivetException.of(answer));
        }
    }

    private void disconnected(Answer answer, @Nullable Throwable cause) {
        if (parser.last() >= options.until()) {
            ended.complete(null);
        } else if (cause instanceof IOException || cause == null) {
            transport.avoid(answer.node());
            reconnect();
        } else if (!(cause instanceof CancellationException)) { // such as when what answers is no node
            fail(cause);
        }
    }

    /** After a moment, as many watches may have lost the same node. */
    private void reconnect() {
        int pause = ThreadLocalRandom.current().nextInt(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
        transport.after(Duration.ofMillis(pause), this::connect);
    }

    private void fail(Throwable cause) {
        ended.completeExceptionally(cause);
        opened.completeExceptionally(cause);
    }

    /** Completes when the watch has ended, and fails if that was not in order. */
    public CompletableFuture<Void> ended() {
        isLookedAt = true;
        return ended;
    }

    /** Ends it. The listener is not called again, but may still be busy with its last event. */
    @Override
    public void close() {
        ended.complete(null);
    }
}
