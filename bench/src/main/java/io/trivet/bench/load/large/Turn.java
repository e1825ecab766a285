package io.trivet.bench.load.large;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Some clients, each of which makes its next call as soon as it has its response. A call that fails is counted, and repeated; its latency
 * runs from the first attempt. Belongs to the thread of the event loop.
 */
final class Turn {
    private static final long RETRY_MILLIS = 100;
    private static final long PATIENCE_NANOS = Duration.ofMinutes(2).toNanos();
    private static final int DIGITS = 3;

    /** A call that can be made again. */
    interface Call {
        CompletableFuture<?> make();
    }

    /** The calls of a turn. */
    interface Calls {
        /** A client's next call; null when it has none. */
        @Nullable Call next(int client);
    }

    /**
     * What a turn has measured.
     *
     * @param micros the latency of each call
     * @param failed how many attempts failed
     */
    record Result(Histogram micros, long failed, Duration time) {
        double callsASecond() {
            return micros.getTotalCount() * 1e9 / time.toNanos();
        }
    }

    private final EventLoop loop;
    private final Calls calls;
    private final Histogram micros = new Histogram(DIGITS);
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final long begun = System.nanoTime();
    private int running;
    private long failed;

    private Turn(EventLoop loop, int clients, Calls calls) {
        this.loop = loop;
        this.calls = calls;
        this.running = clients;
    }

    /**
     * Runs a turn to its end. Any thread but that of the loop.
     *
     * @throws PodClient.WrongResponseException at the first wrong response
     * @throws IllegalStateException when a call has failed for two minutes
     */
    static Result run(EventLoop loop, int clients, Calls calls) {
        Turn turn = new Turn(loop, clients, calls);
        IntStream.range(0, clients).forEach(client -> loop.execute(() -> turn.next(client)));
        try {
            return turn.result.join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    private void next(int client) {
        Call call = result.isDone() ? null : calls.next(client);
        if (call != null) {
            attempt(client, call, System.nanoTime());
        } else if (--running == 0) {
            result.complete(new Result(micros, failed, Duration.ofNanos(System.nanoTime() - begun)));
        }
    }

    private void attempt(int client, Call call, long since) {
        call.make().whenCompleteAsync((response, failure) -> ended(client, call, since, failure), loop);
    }

    private void ended(int client, Call call, long since, @Nullable Throwable failure) {
        long nanos = System.nanoTime() - since;
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause == null) {
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(nanos));
            next(client);
        } else if (cause instanceof PodClient.WrongResponseException) {
            result.completeExceptionally(cause);
        } else if (nanos > PATIENCE_NANOS) {
            result.completeExceptionally(new IllegalStateException("a call fails for good: " + cause.getMessage()));
        } else {
            failed++;
            loop.schedule(() -> attempt(client, call, since), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
