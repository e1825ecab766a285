package io.trivet.bench.load.watch;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.system.GrpcTarget;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One watcher of all keys, which times each event from its set's request and response. All writes must be sets through
 * {@link #timing}. They do not wait for their events. The state belongs to the event loop thread;
 * the public methods are for one other thread.
 */
public final class EventDelays implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EventLoop loop;
    private final Ledger ledger;
    private final Runnable endWatch;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    /** By revision, until the other one has come too. */
    private final Map<Long, SetTimes> sets = new HashMap<>();

    private final Map<Long, Long> events = new HashMap<>();

    private Delays delays = new Delays();
    private CompletableFuture<Void> awaited = begun;
    private long received;
    private long acknowledged;
    private @Nullable String endReason;

    private record SetTimes(long sent, long acknowledged) {}

    /**
     * In nanoseconds.
     *
     * @param afterResponse 0 for an event that came first
     */
    public record Delays(Histogram afterRequest, Histogram afterResponse) {
        Delays() {
            this(new Histogram(3), new Histogram(3));
        }
    }

    /**
     * Watches a member, and waits until the watch has begun.
     *
     * @param ledger receives a violation for each missed or repeated event
     */
    public static EventDelays watch(EventLoop loop, GrpcTarget target, boolean overGrpc, int member, Ledger ledger) {
        Watchable system = overGrpc ? new EtcdWatches(target) : new TrivetWatches(target);
        return new EventDelays(loop, listener -> system.watch(loop, member, listener), ledger);
    }

    EventDelays(EventLoop loop, Function<WatchListener, Runnable> watch, Ledger ledger) {
        this.loop = loop;
        this.ledger = ledger;
        this.endWatch = watch.apply(new Watcher());
        WatchRun.await(begun, TIMEOUT);
    }

    /** The same connections, whose sets are timed. */
    public Connector timing(Connector connector) {
        return (same, client) -> new TimedSets(connector.connect(same, client), (revision, sentAt) -> {
            acknowledged = Math.max(acknowledged, revision);
            sets.put(revision, new SetTimes(sentAt, System.nanoTime()));
            match(revision);
        });
    }

    /**
     * Waits for the events of all acknowledged sets.
     *
     * @throws IllegalStateException when the watch has ended, or an event does not come
     */
    public void awaitEvents() {
        CompletableFuture<Void> all = new CompletableFuture<>();
        loop.execute(() -> {
            awaited = all;
            completeAwaited();
        });
        WatchRun.await(all, TIMEOUT);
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

    private void match(long revision) {
        SetTimes set = sets.get(revision);
        Long event = events.get(revision);
        if (set != null && event != null) {
            delays.afterRequest().recordValue(Math.max(0, event - set.sent()));
            delays.afterResponse().recordValue(Math.max(0, event - set.acknowledged()));
            sets.remove(revision);
            events.remove(revision);
        }
    }

    private void completeAwaited() {
        if (endReason != null) {
            awaited.completeExceptionally(new IllegalStateException(endReason));
        } else if (received >= acknowledged) {
            awaited.complete(null);
        }
    }

    @Override
    public void close() {
        loop.submit(endWatch).syncUninterruptibly();
    }

    private final class Watcher implements WatchListener {
        @Override
        public void begun(long revision) {
            received = revision;
            begun.complete(null);
        }

        @Override
        public void changed(long revision) {
            events.put(revision, System.nanoTime());
            match(revision);
            if (revision != received + 1) {
                ledger.violation("a watcher received revision " + revision + " after " + received);
            }
            received = Math.max(received, revision);
            completeAwaited();
        }

        @Override
        public void ended(String why) {
            endReason = why;
            completeAwaited();
        }
    }
}
