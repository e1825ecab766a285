package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.KeyBytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A request that may have to wait for a change. It is attempted at once, and again after each change of its key, until
 * an attempt completes it. It has no thread while it waits, and its steps run in sequence on the request's thread.
 */
abstract class WaitingRequest<T> {
    /** When the request stops waiting, and completes with the current state. */
    final Deadline waitDeadline;

    final WaitingClient client;
    final Executor thread;

    private final KeyWaiters changes;
    private final KeyBytes key;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Runnable wake = this::wake;
    private volatile CompletableFuture<Void> woken = new CompletableFuture<>();
    private volatile boolean isStopping;

    /**
     * @param changes wakes the request
     * @param key the key to wait on, as {@code changes} names it
     */
    WaitingRequest(KeyWaiters changes, KeyBytes key, Deadline waitDeadline, WaitingClient client, Executor thread) {
        this.changes = changes;
        this.key = key;
        this.waitDeadline = waitDeadline;
        this.client = client;
        this.thread = thread;
    }

    /** Makes one attempt, and then calls {@link #waitDeadline} or {@link #awaitChange}. */
    abstract void attempt();

    final CompletableFuture<T> begin() {
        run();
        client.departure().thenRun(wake);
        return result;
    }

    private void run() {
        woken = new CompletableFuture<>();
        changes.add(key, wake); // before the attempt, so that no change is missed
        if (isStopping) {
            complete(null, FailureException.unavailable(Cause.STOPPING, "this node is shutting down; ask another"));
        } else if (!client.isAllowed()) {
            complete(null, FailureException.tokenInvalidated());
        } else {
            attempt();
        }
    }

    private void wake() {
        woken.complete(null);
    }

    /** Wakes the request if its client is no longer authorized. */
    final void checkAllowed() {
        if (!client.isAllowed()) {
            wake();
        }
    }

    /** Fails the request, so that the client tries another node. */
    final void stop() {
        isStopping = true;
        wake();
    }

    /** Tries again after the next change, or at the deadline. */
    final void awaitChange(Deadline deadline) {
        deadline.bound(woken, () -> FailureException.late("nothing has changed"))
                .whenComplete((done, late) -> {
                    changes.remove(key, wake);
                    Threads.execute(thread, this::run);
                });
    }

    final void complete(@Nullable T value, @Nullable Throwable failure) {
        changes.remove(key, wake);
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }
}
