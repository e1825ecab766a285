package io.trivet.client.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The only threads of a client that run the program's code: listeners, output streams, and what depends on a future. That code may block.
 * So <b>renewals and blocking calls must never need these threads</b>, and the program must never get a future that another thread
 * completes. Thread-safe.
 */
public final class Callbacks implements Executor {
    /** True on callback threads. */
    private static final ThreadLocal<Boolean> IS_CALLBACK = ThreadLocal.withInitial(() -> false);

    private final CallbackPool outer;

    /** Completes the calls that callbacks make. A callback often waits for those, so they must not queue behind more of its kind. */
    private final CallbackPool nested;

    /** @param timers runs a task after a delay */
    Callbacks(ThreadFactory threads, BiConsumer<Duration, Runnable> timers) {
        ThreadFactory marked = work -> threads.newThread(() -> {
            IS_CALLBACK.set(true);
            work.run();
        });
        outer = new CallbackPool(marked, timers);
        nested = new CallbackPool(marked, timers);
    }

    @Override
    public void execute(Runnable task) {
        outer.execute(task);
    }

    private CallbackPool poolForCaller() {
        return IS_CALLBACK.get() ? nested : outer;
    }

    /** Whether too many callbacks are unfinished, so that this thread may begin no further asynchronous call. */
    public boolean isFull() {
        return poolForCaller().isFull();
    }

    /**
     * Returns the program's future for a call. If the program cancels or completes it, the call is cancelled.
     *
     * @param discard releases a result that comes too late for that
     */
    public <T> CompletableFuture<T> deliver(CompletableFuture<T> call, Consumer<T> discard) {
        CompletableFuture<T> delivery = new CompletableFuture<>();
        Executor executor = call.isDone() ? Runnable::run : poolForCaller(); // nothing depends on the new future yet
        call.whenComplete((result, failure) -> executor.execute(() -> {
            if (!settle(delivery, result, failure) && failure == null) {
                discard.accept(result);
            }
        }));
        delivery.whenComplete((result, failure) -> call.cancel(false));
        return delivery;
    }

    /** Returns the program's future for an event. Nothing that the program does to it affects the source. */
    public <T> CompletableFuture<T> observe(CompletableFuture<T> source) {
        CompletableFuture<T> copy = new CompletableFuture<>();
        source.whenComplete((result, failure) -> settle(copy, result, failure));
        return deliver(copy, result -> {});
    }

    /**
     * Returns the program's accessor for an event that may be far off. Until the event, all callers get the same future, so that they may
     * call it any number of times. None of them can complete that future, which would hide the event from the others.
     */
    public <T> Supplier<CompletableFuture<T>> share(CompletableFuture<T> event) {
        Shared<T> shared = new Shared<>();
        event.whenComplete((result, failure) -> {
            // Each thread that completes a future runs its remaining dependents. So one that blocks holds up no other.
            int threads = shared.isRequested ? Math.min(CallbackPool.THREADS, 1 + shared.getNumberOfDependents()) : 0;
            for (int i = 0; i < threads; i++) {
                execute(() -> shared.arrive(result, failure));
            }
        });
        return () -> {
            shared.isRequested = true;
            return event.isDone() ? observe(event) : shared;
        };
    }

    /** Completes a future as another one has. Returns false if it was complete already. */
    public static <T> boolean settle(CompletableFuture<T> future, T result, @Nullable Throwable failure) {
        return failure == null ? future.complete(result) : future.completeExceptionally(failure);
    }

    /** Lets the queued callbacks finish. */
    void shutdown() {
        outer.shutdown();
        nested.shutdown();
    }

    /** A future that only its event completes. A timeout applies to a new future. */
    private static final class Shared<T> extends CompletableFuture<T> {
        /** Until this is set, the event needs no callback thread. */
        volatile boolean isRequested;

        boolean arrive(T result, @Nullable Throwable failure) {
            return failure == null ? super.complete(result) : super.completeExceptionally(failure);
        }

        @Override
        public boolean complete(T value) {
            return false;
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            return false;
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            return false;
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            return until(new CompletableFuture<T>().orTimeout(timeout, unit));
        }

        @Override
        public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
            return until(new CompletableFuture<T>().completeOnTimeout(value, timeout, unit));
        }

        /** Returns a future of the event or the timer, whichever is first. This future keeps nothing of it afterwards. */
        private CompletableFuture<T> until(CompletableFuture<T> timer) {
            anyOf(this, timer).whenComplete((first, failure) -> {
                if (isDone()) {
                    whenComplete((result, cause) -> settle(timer, result, cause));
                }
            });
            return timer;
        }
    }
}
