package io.trivet.bench.load.watch;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.bench.load.generator.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import org.HdrHistogram.Histogram;

/**
 * One measurement: some watchers hear of all that some clients write. All of them are on one event loop thread, which alone uses what
 * is here.
 */
final class WatchRun implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long AHEAD = 64;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("watch", true), EpollIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final List<Watcher> watchers = new ArrayList<>();
    private final Writers writers;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** When each set was answered, by its revision. */
    private final Map<Long, Long> answered = new HashMap<>();

    /** From a set's answer to when a watcher hears of it, in nanoseconds; 0 when that was before. */
    private final Histogram delays = new Histogram(PATIENCE.toNanos(), 3);

    private long heard;
    private int waiting;
    private long last = Long.MAX_VALUE;

    /**
     * What was measured.
     *
     * @param eventsPerSecond of all watchers together
     * @param p50 milliseconds from a set's answer to its event
     */
    record Result(double eventsPerSecond, double p50, double p99) {}

    /** A watcher missed a change, or heard of one twice or too late. */
    static final class WrongEventException extends RuntimeException {
        WrongEventException(String message) {
            super(message);
        }
    }

    /** Opens the watches, and waits until all have begun. */
    WatchRun(Watchable system, int count, Keyspace keyspace) {
        waiting = count;
        writers = new Writers(loop, system.target().connector(true), keyspace, this::answered);
        loop.execute(() -> {
            for (int i = 0; i < count; i++) {
                watchers.add(new Watcher(system, i));
            }
        });
        try {
            await(begun, PATIENCE);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Writes for a while, and waits until every watcher has heard of everything.
     *
     * @param rate sets a second; 0 for as many as the watchers hear of: they are behind by {@link #AHEAD} at most, on average
     * @throws WrongEventException when a watcher misses or repeats a change
     * @throws IllegalStateException when a watch ends, or a set fails
     */
    Result measure(Duration length, int rate) {
        long start = System.nanoTime();
        LongPredicate due = rate == 0
                ? sets -> sets * watchers.size() - heard < AHEAD * watchers.size()
                : sets -> sets < rate * ((System.nanoTime() - start) / 1e9);
        writers.run(length, due).thenAcceptAsync(this::awaitLast, loop).exceptionally(failure -> {
            finished.completeExceptionally(failure);
            return null;
        });
        await(finished, length.plus(PATIENCE));
        double seconds = (System.nanoTime() - start) / 1e9;
        return new Result(
                heard / seconds, delays.getValueAtPercentile(50) / 1e6, delays.getValueAtPercentile(99) / 1e6);
    }

    static void await(CompletableFuture<Void> event, Duration patience) {
        try {
            event.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException("some watchers were behind by more than " + PATIENCE.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            if (cause instanceof WrongEventException wrong) {
                throw wrong;
            }
            throw new IllegalStateException(cause.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("it was interrupted", e);
        }
    }

    private void answered(long revision) {
        answered.put(revision, System.nanoTime());
    }

    private void awaitLast(long revision) {
        last = revision;
        waiting = (int)
                watchers.stream().filter(watcher -> watcher.revision < last).count();
        if (waiting == 0) {
            finished.complete(null);
        }
    }

    @Override
    public void close() {
        loop.submit(() -> {
                    writers.close();
                    watchers.forEach(Watcher::close);
                })
                .syncUninterruptibly();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Hears of every revision, one after the other. */
    private final class Watcher implements WatchListener {

        private final Runnable end;
        private long revision;
        private boolean closed;

        Watcher(Watchable system, int number) {
            end = system.watch(loop, number, this);
        }

        @Override
        public void begun(long newest) {
            revision = newest;
            if (--waiting == 0) {
                begun.complete(null);
            }
        }

        @Override
        public void changed(long next) {
            if (next != revision + 1) {
                fail(new WrongEventException("a watcher heard of revision " + next + " after " + revision));
            }
            revision = next;
            heard++;
            Long at = answered.get(next);
            delays.recordValue(at == null ? 0 : System.nanoTime() - at);
            if (next == last && --waiting == 0) {
                finished.complete(null);
            }
        }

        @Override
        public void ended(String why) {
            if (!closed) {
                fail(new IllegalStateException(why));
            }
        }

        private void fail(RuntimeException why) {
            begun.completeExceptionally(why);
            finished.completeExceptionally(why);
        }

        void close() {
            closed = true;
            end.run();
        }
    }
}
