package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.KeyBytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Long-polling reads, which wait until their result changes. Thread-safe; no method blocks, and a waiting read has no
 * thread. It is repeated each time its key changes. Futures fail with {@link FailureException}.
 */
public final class WaitService implements AutoCloseable {
    private final Scheduler scheduler;
    private final ReadService reads;
    private final KeyWaiters changes;
    private final TimerThread timer;
    private final WaitingRequests<KvRead, WaitingRequest<KvRead>> waiting;

    /**
     * @param executor wakes the reads whose key has changed
     * @param maxWaits how many reads may wait; more are refused as overloaded
     */
    public WaitService(
            Scheduler scheduler,
            StoreAccess access,
            ReadService reads,
            Store store,
            Executor executor,
            int maxWaits,
            Metrics metrics) {
        this.scheduler = scheduler;
        this.reads = reads;
        this.timer = scheduler.timer("trivet-waits");
        this.changes = new KeyWaiters(executor, change -> new KeyBytes(change.key()));
        this.waiting = new WaitingRequests<>(access, timer, maxWaits, "too many reads wait for a change on this node");
        metrics.gauge("trivet.reads.waiting", "Reads that wait for a change", waiting, WaitingRequests::count);
        store.listen(changes);
    }

    /**
     * Reads a key as {@link ReadService#read} does, but waits until the result is one that the caller wants.
     *
     * @param unwanted whether to keep waiting after a result; called on any thread
     * @param maxWait how long to wait; then the key is read once more, and that is the result
     */
    public CompletableFuture<KvRead> read(
            byte[] key,
            ReadOptions options,
            Predicate<KvRead> unwanted,
            Duration maxWait,
            WaitingClient client,
            Executor thread) {
        if (!client.tryStay()) {
            return waiting.noMemory();
        }
        Deadline deadline = Deadline.after(maxWait, scheduler);
        return waiting.begin(new WaitingRequest<KvRead>(changes, new KeyBytes(key), deadline, client, thread) {
            @Override
            void attempt() {
                reads.read(key, options, thread).whenComplete((read, failure) -> {
                    if (read != null && !waitDeadline.hasPassed() && !client.hasLeft() && unwanted.test(read)) {
                        awaitChange(waitDeadline);
                    } else {
                        complete(read, failure);
                    }
                });
            }
        });
    }

    /** Fails all waiting reads, so that their clients try another node, and refuses new ones. */
    @Override
    public void close() {
        timer.close();
        waiting.close();
    }
}
