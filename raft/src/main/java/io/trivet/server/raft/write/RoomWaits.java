package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * The writes of this node's clients that wait while a member reclaims space. The leader's {@link SpaceGate} has kept them out of
 * the log, so they may be sent again. They wait here and not at the leader, where they would fill this node's
 * {@link SendWindow} and hold up its renewals and deletions.
 *
 * <p>Small and large writes have a line each, which later writes join. The first of a line is sent again periodically, and each
 * one that does not have to wait again is followed by two more. So few are sent in vain, and all soon learn that the leader is lost.
 * Thread-safe; no future completes while a lock is held.
 */
final class RoomWaits {
    static final Duration RETRY = Duration.ofMillis(100);

    /** Adds a write to the {@link WriteQueue}. */
    interface Sender {
        CompletableFuture<List<Outcome>> send(Write write, long outcomeBytes, Deadline deadline, Executor thread);
    }

    private static final class Request {
        final Write write;
        final long outcomeBytes;
        final Deadline deadline;
        final Executor thread;
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        /** Its place in the line, which it keeps when it is sent in vain; 0 until it first waits. */
        long place;

        Request(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
            this.write = write;
            this.outcomeBytes = outcomeBytes;
            this.deadline = deadline;
            this.thread = thread;
        }
    }

    private final Scheduler scheduler;
    private final TimerThread timer;
    private final Sender sender;
    private final Line small = new Line();
    private final Line large = new Line();
    private volatile boolean isStopping;

    RoomWaits(Scheduler scheduler, TimerThread timer, Sender sender) {
        this.scheduler = scheduler;
        this.timer = timer;
        this.sender = sender;
    }

    /** Sends a write, at once unless others of its size wait. */
    CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        Request request = new Request(write, outcomeBytes, deadline, thread);
        if ((small.isInUse || large.isInUse) && SpaceGate.addsData(write) && lineOf(write).isInUse) {
            lineOf(write).add(request);
        } else {
            send(request, deadline, thread);
        }
        return request.outcome;
    }

    private Line lineOf(Write write) {
        return PendingWrite.isSmall(write.expectedBytes()) ? small : large;
    }

    private void send(Request request, Deadline deadline, Executor thread) {
        sender.send(request.write, request.outcomeBytes, deadline, thread).whenComplete((outcomes, failure) -> {
            if (failure == null && SpaceGate.hasToWait(outcomes.getFirst())) {
                lineOf(request.write).add(request);
                return;
            }
            if (request.place != 0) {
                timer.execute(lineOf(request.write)::sendTwo);
            }
            if (failure != null) {
                request.outcome.completeExceptionally(Threads.unwrap(failure));
            } else {
                request.outcome.complete(outcomes.getFirst());
            }
        });
    }

    /** Refuses the writes that wait, and all that would have to. */
    void stop() {
        isStopping = true;
        small.refuse(request -> true, FailureException.stopping());
        large.refuse(request -> true, FailureException.stopping());
    }

    private final class Line {
        private final Queue<Request> waiting = new PriorityQueue<>(Comparator.comparingLong(request -> request.place));
        private long places;
        private boolean isRetryScheduled;
        private volatile boolean isInUse;

        void add(Request request) {
            if (request.place == 0) {
                var _ = TimedRequest.timed(request.thread, Wait.SPACE, () -> request.outcome);
            }
            synchronized (this) {
                if (request.place == 0) {
                    request.place = ++places;
                }
                waiting.add(request);
                isInUse = true;
                retryLater();
            }
            if (isStopping) {
                stop();
            }
        }

        private synchronized void retryLater() {
            if (isInUse && !isRetryScheduled && !isStopping) {
                isRetryScheduled = true;
                timer.after(RETRY.toNanos(), this::retry);
            }
        }

        private void retry() {
            synchronized (this) {
                isRetryScheduled = false;
                retryLater();
            }
            refuse(
                    request -> request.deadline.latest().hasPassed(),
                    FailureException.unavailable(Cause.OVERLOADED, "writes wait while a member reclaims space"));
            sendFirst();
        }

        void sendTwo() {
            sendFirst();
            sendFirst();
        }

        private void sendFirst() {
            Request first;
            synchronized (this) {
                first = waiting.poll();
                isInUse = !waiting.isEmpty();
            }
            if (first != null) {
                send(first, first.deadline.postponedTo(scheduler.nanoTime()), Runnable::run);
            }
        }

        void refuse(Predicate<Request> which, FailureException refusal) {
            List<Request> refused = new ArrayList<>();
            synchronized (this) {
                waiting.removeIf(request -> which.test(request) && refused.add(request));
                isInUse = !waiting.isEmpty();
            }
            refused.forEach(request -> request.outcome.completeExceptionally(refusal));
        }
    }
}
