package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches writes as Nagle's algorithm (RFC 896) does bytes: writes wait while earlier batches are in flight, and then
 * go together, in one log entry or in one message to the leader. So the more writes arrive, the larger the next batch.
 * A write that finds nothing in flight is sent as a task of the thread that it came from, together with what else that
 * thread receives in the same go. A full batch does not wait.
 *
 * <p>Waiting costs little: the log is synced in order, so a later entry is not committed before an earlier one anyway.
 *
 * <p>After a batch it may linger. Clients usually write again as soon as they are answered; without the pause they
 * would always miss the batch with the writes that have been waiting. The pause ends once as many writes wait as were
 * under way before, and at the latest after {@link #LINGER} of the time that the batch took. A lone writer never has to
 * wait for it.
 *
 * <p>Thread-safe; nothing blocks. A batch is sent on the thread that one of its writes came from, on the one that
 * completed the previous batch, or on the timer's.
 */
final class WriteBatcher {
    /** Limits a batch, except for its last write, which may be as large as any write. */
    static final int FULL_COMMANDS = 256;

    private static final int FULL_BYTES = 256 << 10;

    @FunctionalInterface
    interface Sender {
        /**
         * Sends a batch; must not block.
         *
         * @param writes one, or several that may share an entry
         * @param deadline after which no caller waits for any of them
         * @return their outcomes in the same order; all fail together
         */
        CompletableFuture<List<Outcome>> send(List<Write> writes, Deadline deadline);
    }

    /** Limits how long a batcher lingers. */
    @FunctionalInterface
    public interface Timer {
        /** For a batcher that never lingers. */
        Timer NO_LINGER = (nanos, task) -> task.run();

        /** Runs a task after so many nanoseconds. The task does not block. */
        void after(long nanos, Runnable task);
    }

    /** Writes that stay together. */
    private record QueuedWrites(
            List<Write> writes, int bytes, Deadline deadline, long since, CompletableFuture<List<Outcome>> outcomes) {
        boolean needsOwnEntry() {
            return !writes.get(0).sharesEntry();
        }
    }

    /**
     * How long to linger, as a share of the time that the last batch took. If it is shorter, many writers miss the next
     * batch.
     */
    private static final double LINGER = 0.6;

    /** After a stall, the clients that were writing may have given up. */
    private static final long MAX_LINGER_NANOS = Duration.ofMillis(20).toNanos();

    private final Scheduler scheduler;
    private final int maxInFlight;
    private final Timer timer;
    private final Sender sender;
    private final LongConsumer recordWait;

    private final Queue<QueuedWrites> waiting = new ArrayDeque<>();
    private int waitingCommands;
    private int waitingBytes;
    private int inFlight;
    private boolean sendScheduled;

    /** How many commands must wait before the next batch is sent; 0 unless the batcher lingers. */
    private int expectedWrites;

    /** Tells whether a batch has ended since a lingering began. */
    private long batchesEnded;

    /**
     * @param maxInFlight how many batches may be in flight at once, not counting full ones
     * @param recordWait receives for each write how many nanoseconds it has waited
     */
    WriteBatcher(Scheduler scheduler, int maxInFlight, Timer timer, Sender sender, LongConsumer recordWait) {
        this.scheduler = scheduler;
        this.maxInFlight = maxInFlight;
        this.timer = timer;
        this.sender = sender;
        this.recordWait = recordWait;
    }

    /**
     * Adds writes to a batch, which is sent as soon as it is its turn.
     *
     * @param writes one, or several that may share an entry; they stay together
     * @param thread runs the sending if the writes need not wait; what is added before it runs may go with them
     * @return their outcomes in the same order, or the failure of their batch; may complete after the deadline
     */
    CompletableFuture<List<Outcome>> add(List<Write> writes, Deadline deadline, Executor thread) {
        int bytes = writes.stream().mapToInt(Write::expectedBytes).sum();
        QueuedWrites added = new QueuedWrites(writes, bytes, deadline, scheduler.nanoTime(), new CompletableFuture<>());
        synchronized (this) {
            waiting.add(added);
            waitingCommands += writes.size();
            waitingBytes += bytes;
            if (mustWait() || (sendScheduled && !isFull(waitingCommands, waitingBytes))) {
                return added.outcomes();
            }
            sendScheduled = true;
        }
        Threads.execute(thread, this::sendReady);
        return added.outcomes();
    }

    /** Fails the writes that no batch has taken yet, so none of them was sent. */
    void failWaiting(RuntimeException failure) {
        List<QueuedWrites> unsent;
        synchronized (this) {
            unsent = new ArrayList<>(waiting);
            waiting.clear();
            waitingCommands = 0;
            waitingBytes = 0;
        }
        complete(unsent, null, failure);
    }

    private void sendReady() {
        for (List<QueuedWrites> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            send(batch);
        }
    }

    /** The writes that may be sent now; empty when they have to wait. */
    private synchronized List<QueuedWrites> nextBatch() {
        sendScheduled = false;
        List<QueuedWrites> batch = new ArrayList<>();
        if (mustWait()) {
            return batch;
        }
        int commands = 0;
        int bytes = 0;
        for (QueuedWrites next = waiting.peek(); next != null && !isFull(commands, bytes); next = waiting.peek()) {
            if (!batch.isEmpty() && (next.needsOwnEntry() || batch.get(0).needsOwnEntry())) {
                break;
            }
            batch.add(waiting.remove());
            commands += next.writes().size();
            bytes += next.bytes();
        }
        waitingCommands -= commands;
        waitingBytes -= bytes;
        inFlight += batch.isEmpty() ? 0 : 1;
        expectedWrites = 0;
        return batch;
    }

    private boolean mustWait() {
        return (inFlight >= maxInFlight || waitingCommands < expectedWrites) && !isFull(waitingCommands, waitingBytes);
    }

    private static boolean isFull(int commands, int bytes) {
        return commands >= FULL_COMMANDS || bytes >= FULL_BYTES;
    }

    private void send(List<QueuedWrites> batch) {
        long now = scheduler.nanoTime();
        List<Write> writes = new ArrayList<>();
        Deadline latest = batch.get(0).deadline();
        for (QueuedWrites each : batch) {
            recordWait.accept(now - each.since());
            writes.addAll(each.writes());
            latest = latest.later(each.deadline());
        }
        CompletableFuture<List<Outcome>> outcomes;
        try {
            outcomes = sender.send(writes, latest);
        } catch (RuntimeException | Error e) {
            outcomes = CompletableFuture.failedFuture(e);
        }
        outcomes.whenComplete((all, failure) -> {
            int writers = all == null || batch.get(0).needsOwnEntry() ? 0 : writes.size();
            batchEnded(writers, scheduler.nanoTime() - now); // first, as the writes' callbacks may take long
            complete(batch, all, failure);
        });
    }

    /**
     * Sends the next batch, or lingers.
     *
     * @param writers how many clients of the batch may write again; 0 when it failed
     * @param nanos how long it took
     */
    private void batchEnded(int writers, long nanos) {
        long end;
        boolean lingers;
        synchronized (this) {
            inFlight--;
            end = ++batchesEnded;
            int expected = writers + waitingCommands;
            lingers = writers > 0 && expected > 1;
            expectedWrites = lingers ? expected : 0;
        }
        if (lingers) {
            timer.after(Math.min((long) (nanos * LINGER), MAX_LINGER_NANOS), () -> endLinger(end));
        } else {
            sendReady();
        }
    }

    private void endLinger(long since) {
        synchronized (this) {
            if (batchesEnded != since) {
                return;
            }
            expectedWrites = 0;
        }
        sendReady();
    }

    private static void complete(List<QueuedWrites> batch, @Nullable List<Outcome> outcomes, Throwable failure) {
        int from = 0;
        for (QueuedWrites each : batch) {
            if (outcomes == null) {
                each.outcomes().completeExceptionally(Threads.unwrap(failure));
            } else {
                int to = from + each.writes().size();
                each.outcomes().complete(outcomes.subList(from, to));
                from = to;
            }
        }
    }
}
