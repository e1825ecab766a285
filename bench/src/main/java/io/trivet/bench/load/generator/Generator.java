package io.trivet.bench.load.generator;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Clients that share one event loop thread. One thread is enough for a hundred thousand calls per second, and leaves the rest of a small
 * machine to the system under test. Several runs can follow each other on the same connections. Called by one other thread.
 */
public final class Generator implements AutoCloseable {

    /** The length of a run that lasts until its work is done. */
    public static final Duration UNLIMITED = Duration.ofDays(1);

    /** How long a run may wait for its last responses. */
    private static final Duration OVERRUN = Duration.ofMinutes(3);

    private final EventLoop loop;
    private final Ledger ledger;
    private final List<Client> clients = new ArrayList<>();
    private Recorder turns = new Recorder(UNLIMITED, second -> {});

    /**
     * Creates clients that have not connected yet.
     *
     * @param linearizable whether reads must show the last acknowledged write
     */
    public Generator(EventLoop loop, Connector connector, int clients, Ledger ledger, boolean linearizable) {
        this.loop = loop;
        this.ledger = ledger;
        for (int i = 0; i < clients; i++) {
            this.clients.add(new Client(i, loop, connector.connect(loop, i), ledger, linearizable));
        }
    }

    /**
     * Writes every key, as fast as possible.
     *
     * @param atOnce how many keys one call writes; more than one takes transactions
     * @throws IllegalStateException when a write is not acknowledged
     */
    public LoadResult fill(int atOnce, Consumer<Second> progress) {
        Work all = Work.fill(ledger.keyspace().keys(), atOnce);
        return run(clients, all, Schedule.closedLoop(), new Recorder(UNLIMITED, progress), true);
    }

    /**
     * Reads back random keys, for the ledger to check.
     *
     * @throws IllegalStateException when a read fails
     */
    public void sample(int count, long seed) {
        runOrFail(Work.random(Mix.GET, ledger.writtenKeys(), seed).limit(count), Schedule.closedLoop(), UNLIMITED);
    }

    /**
     * Runs all clients until the time is up, and waits for their last responses. Failed calls are counted.
     *
     * @param progress receives each second, on the event loop thread
     */
    public LoadResult run(Work work, Schedule schedule, Duration length, Consumer<Second> progress) {
        return run(clients, work, schedule, new Recorder(length, progress), false);
    }

    /**
     * Runs all clients until the time is up, and waits for their last responses.
     *
     * @throws IllegalStateException when a call fails
     */
    public LoadResult runOrFail(Work work, Schedule schedule, Duration length) {
        return run(clients, work, schedule, new Recorder(length, second -> {}), true);
    }

    /**
     * Lets the next clients in rotation do a little work, and waits for their last response.
     *
     * @param atOnce how many clients
     * @throws IllegalStateException when a call fails, other than by a conflict
     */
    public void turn(Work work, Schedule schedule, int atOnce) {
        List<Client> next = List.copyOf(clients.subList(0, atOnce));
        Collections.rotate(clients, -atOnce);
        run(next, work, schedule, turns, true);
    }

    /** Returns the latencies of all turns since the last call of this method, in nanoseconds, by kind. */
    public Map<Kind, Histogram> drainLatencies() {
        Map<Kind, Histogram> latencies = turns.result(0).latencies();
        turns = new Recorder(UNLIMITED, second -> {});
        return latencies;
    }

    private LoadResult run(List<Client> active, Work work, Schedule schedule, Recorder recorder, boolean strict) {
        Run run = new Run(work, schedule, recorder, strict, System.nanoTime(), new CompletableFuture<>());
        Future<?> ticks = loop.scheduleAtFixedRate(() -> tick(run), 1, 1, TimeUnit.SECONDS);
        loop.execute(() -> start(active, run));
        try {
            return Futures.await(run.result(), OVERRUN.plusNanos(recorder.end()), "the last response");
        } finally {
            ticks.cancel(false);
        }
    }

    private static void start(List<Client> active, Run run) {
        try {
            CompletableFuture.allOf(
                            active.stream().map(client -> client.start(run)).toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> run.result().complete(run.recorder().result(run.now())));
        } catch (RuntimeException e) {
            run.result().completeExceptionally(e);
        }
    }

    private void tick(Run run) {
        run.recorder().closeSecond(run.now());
        clients.forEach(Client::expire);
    }

    @Override
    public void close() {
        loop.submit(() -> clients.forEach(Client::close)).syncUninterruptibly();
    }
}
