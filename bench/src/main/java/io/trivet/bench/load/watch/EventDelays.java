package io.trivet.bench.load.watch;

import io.netty.channel.EventLoop;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.load.generator.Futures;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Work;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Watchers of all keys, which check that each receives every revision once and in order, and time each event from its set's request and
 * response. All writes must be sets from {@link #timing}. The state belongs to the event loop thread; the public methods are for one other
 * thread.
 */
public final class EventDelays implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EventLoop loop;
    private final Ledger ledger;
    private final int watchers;
    private final List<Runnable> cancels = new ArrayList<>();

    /** The writes, by revision, that still lack their response or an event. */
    private final Map<Long, Write> pending = new HashMap<>();

    /** The sets that wait for the watchers to catch up. */
    private final Queue<Runnable> delayed = new ArrayDeque<>();

    private Delays delays = new Delays();
    private CompletableFuture<Void> awaited = new CompletableFuture<>();
    private int begun;
    private long sets;
    private long events;
    private long lastAcknowledged;

    /** The sum of the revisions that the watchers have reached. */
    private long positions;

    private @Nullable String closeReason;

    /** The times of one write, from {@link System#nanoTime}. */
    private static final class Write {
        private final List<Long> events = new ArrayList<>();
        private boolean isAcknowledged;
        private long sentAt;
        private long acknowledgedAt;
    }

    /**
     * The delays of events, in nanoseconds.
     *
     * @param afterResponse 0 for an event that came first
     */
    public record Delays(Histogram afterRequest, Histogram afterResponse) {
        Delays() {
            this(new Histogram(3), new Histogram(3));
        }
    }

    /**
     * Opens watches on one member after the other, and waits until all have begun.
     *
     * @param ledger receives a violation for each missed or repeated event
     */
    public static EventDelays watch(
            EventLoop loop, GrpcTarget target, boolean overGrpc, int firstMember, int watchers, Ledger ledger) {
        return new EventDelays(
                loop,
                watchers,
                ledger,
                (number, listener) -> overGrpc
                        ? GrpcWatch.open(loop, target.channels(), firstMember + number, listener)
                        : HttpWatch.open(loop, target.member(firstMember + number), listener));
    }

    /** @param open opens the watch with a number, and returns what cancels it */
    EventDelays(EventLoop loop, int watchers, Ledger ledger, BiFunction<Integer, WatchListener, Runnable> open) {
        this.loop = loop;
        this.ledger = ledger;
        this.watchers = watchers;
        loop.execute(
                () -> IntStream.range(0, watchers).forEach(number -> cancels.add(open.apply(number, new Watcher()))));
        Futures.await(awaited, TIMEOUT, "the start of the watches");
    }

    /**
     * Wraps sets so that they are timed.
     *
     * @param maxLag a set is delayed while the watchers are this number of sets behind, on average
     */
    public Work timing(Work work, int maxLag) {
        return new Work() {
            @Override
            public Work.@Nullable Task next() {
                return work.next();
            }

            @Override
            public void admit(Runnable send) {
                if (sets - events / watchers < maxLag || closeReason != null) {
                    sets++;
                    send.run();
                } else {
                    delayed.add(() -> admit(send));
                }
            }

            @Override
            public void acknowledged(long revision, long sentAt) {
                lastAcknowledged = Math.max(lastAcknowledged, revision);
                Write write = pending.computeIfAbsent(revision, any -> new Write());
                write.isAcknowledged = true;
                write.acknowledgedAt = System.nanoTime();
                write.sentAt = sentAt;
                recordIfComplete(revision, write);
            }
        };
    }

    /**
     * Waits for the events of all acknowledged sets.
     *
     * @throws IllegalStateException when a watch has closed, or an event does not come
     */
    public void awaitEvents() {
        CompletableFuture<Void> all = new CompletableFuture<>();
        loop.execute(() -> {
            awaited = all;
            completeAwaited();
        });
        Futures.await(all, TIMEOUT, "the last event of every watcher");
    }

    /** Returns the delays since the last call of this method. */
    public Delays drainDelays() {
        return loop.submit(() -> {
                    Delays drained = delays;
                    delays = new Delays();
                    return drained;
                })
                .syncUninterruptibly()
                .getNow();
    }

    private void recordIfComplete(long revision, Write write) {
        if (write.isAcknowledged && write.events.size() == watchers) {
            pending.remove(revision);
            for (long event : write.events) {
                delays.afterRequest().recordValue(Math.max(0, event - write.sentAt));
                delays.afterResponse().recordValue(Math.max(0, event - write.acknowledgedAt));
            }
        }
    }

    private void retryDelayed() {
        for (int left = delayed.size(); left > 0; left--) {
            delayed.remove().run();
        }
    }

    private void completeAwaited() {
        if (closeReason != null) {
            awaited.completeExceptionally(new IllegalStateException(closeReason));
        } else if (begun == watchers && positions >= lastAcknowledged * watchers) {
            awaited.complete(null);
        }
    }

    @Override
    public void close() {
        loop.submit(() -> {
                    delayed.clear();
                    cancels.forEach(Runnable::run);
                })
                .syncUninterruptibly();
    }

    private final class Watcher implements WatchListener {
        private long position;

        @Override
        public void begun(long revision) {
            begun++;
            advance(revision);
        }

        @Override
        public void changed(long revision) {
            Write write = pending.computeIfAbsent(revision, any -> new Write());
            write.events.add(System.nanoTime());
            recordIfComplete(revision, write);
            if (revision != position + 1) {
                ledger.violation("a watcher received revision " + revision + " after " + position);
            }
            if (++events % watchers == 0) {
                retryDelayed();
            }
            advance(Math.max(position, revision));
        }

        private void advance(long revision) {
            positions += revision - position;
            position = revision;
            completeAwaited();
        }

        @Override
        public void closed(String why) {
            closeReason = why;
            retryDelayed();
            completeAwaited();
        }
    }
}
