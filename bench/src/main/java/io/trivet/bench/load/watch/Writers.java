package io.trivet.bench.load.watch;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Keyspace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/** Clients that set keys, one after the other. Everything but {@link #run} happens on the event loop thread. */
final class Writers {

    private static final int CLIENTS = 64;
    private static final long TICK_NANOS = 200_000;

    private final EventLoop loop;
    private final Keyspace keyspace;
    private final LongConsumer answered;
    private final Deque<Writer> idle = new ArrayDeque<>();
    private final CompletableFuture<Long> done = new CompletableFuture<>();
    private int sets;
    private long last;
    private boolean over;

    /** @param answered receives the revision of each set when it is answered */
    Writers(EventLoop loop, Connector connector, Keyspace keyspace, LongConsumer answered) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.answered = answered;
        for (int i = 0; i < CLIENTS; i++) {
            idle.add(new Writer(connector.connect(loop, i)));
        }
    }

    /**
     * Writes for a while.
     *
     * @param due whether to begin another set, after so many
     * @return the last revision, once all sets are answered
     */
    CompletableFuture<Long> run(Duration length, LongPredicate due) {
        ScheduledFuture<?> ticks = loop.scheduleAtFixedRate(
                () -> {
                    while (!over && !idle.isEmpty() && due.test(sets)) {
                        idle.remove().set();
                    }
                },
                0,
                TICK_NANOS,
                TimeUnit.NANOSECONDS);
        loop.schedule(
                () -> {
                    over = true;
                    ticks.cancel(false);
                    completeIfIdle();
                },
                length.toNanos(),
                TimeUnit.NANOSECONDS);
        return done;
    }

    private void completeIfIdle() {
        if (over && idle.size() == CLIENTS) {
            done.complete(last);
        }
    }

    void close() {
        idle.forEach(writer -> writer.connection.close());
    }

    private final class Writer implements SetListener {

        private final Connection connection;

        Writer(Connection connection) {
            this.connection = connection;
        }

        void set() {
            int key = sets++ % keyspace.keys();
            connection.set(keyspace.key(key), keyspace.value(key, sets), this);
        }

        @Override
        public void written(long revision) {
            answered.accept(revision);
            last = Math.max(last, revision);
            idle.add(this);
            completeIfIdle();
        }

        @Override
        public void failed(String code) {
            done.completeExceptionally(new IllegalStateException("a set failed: " + code));
        }
    }
}
