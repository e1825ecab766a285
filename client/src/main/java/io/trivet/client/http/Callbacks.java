package io.trivet.client.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The only threads of a client that run the program's code: listeners, output streams, and what depends on a future. That code may block.
 * So <b>renewals and blocking calls must never need these threads</b>, and the program must never get a future that another thread
 * completes. Thread-safe.
 */
public final class Callbacks implements Executor {
    private static final int MAX_THREADS = 256;
    private static final int MAX_QUEUED = 10_000;

    /** True on callback threads. */
    private static final ThreadLocal<Boolean> IS_CALLBACK = ThreadLocal.withInitial(() -> false);

    private final AtomicInteger queued = new AtomicInteger();

    /** A callback that comes just after the client's close gets a thread of its own, as it may block like any other. */
    private final ExecutorService threads = ClientThreads.pool(
            Callbacks::newThread, MAX_THREADS, late -> newThread(late).start());

    Callbacks() {}

    private static Thread newThread(Runnable work) {
        return ClientThreads.named("callback").newThread(() -> {
            IS_CALLBACK.set(true);
            work.run();
        });
    }

    @Override
    public void execute(Runnable task) {
        queued.incrementAndGet();
        threads.execute(() -> {
            queued.decrementAndGet();
            task.run();
        });
    }

    /** Whether the queue of callbacks is full, so that no further asynchronous call may begin. */
    public boolean isFull() {
        return queued.get() >= MAX_QUEUED;
    }

    /**
     * Returns the program's future for a call. If the program cancels or completes it, the call is cancelled.
     *
     * @param discard releases a result that comes too late for that
     */
    public <T> CompletableFuture<T> deliver(CompletableFuture<T> call, Consumer<T> discard) {
        Delivery<T> delivery = new Delivery<>(call, discard);
        Executor executor = call.isDone() ? Runnable::run : this; // nothing depends on the new future yet
        delivery.arrival.thenAccept(executor::execute);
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
        Shared<T> shared = new Shared<>(event);
        event.whenComplete((result, failure) -> {
            // Each thread that completes a future runs its remaining dependents. So one that blocks holds up no other.
            int threads = shared.isRequested ? Math.min(MAX_THREADS, 1 + shared.getNumberOfDependents()) : 0;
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
        threads.shutdown();
    }

    /**
     * A future for the program. A callback that waits for it completes it on its own thread. Otherwise all callback
     * threads could wait for a free one.
     */
    private static class Delivery<T> extends CompletableFuture<T> {
        private final AtomicBoolean isSettled = new AtomicBoolean();

        /** Completes when the call does, with the task that completes this future. Only its first run has an effect. */
        final CompletableFuture<Runnable> arrival;

        Delivery(CompletableFuture<T> call, Consumer<T> discard) {
            arrival = call.handle((result, failure) -> () -> {
                if (isSettled.compareAndSet(false, true) && !arrive(result, failure) && failure == null) {
                    discard.accept(result);
                }
            });
        }

        final boolean arrive(T result, @Nullable Throwable failure) {
            return failure == null ? super.complete(result) : super.completeExceptionally(failure);
        }

        @Override
        public T join() {
            if (IS_CALLBACK.get() && !isDone()) {
                arrival.join().run();
            }
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            if (IS_CALLBACK.get() && !isDone()) {
                arrival.get().run();
            }
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            if (IS_CALLBACK.get() && !isDone()) {
                arrival.get(timeout, unit).run();
            }
            return super.get(timeout, unit);
        }
    }

    /** A future that only its event completes. A timeout applies to a new future. */
    private static final class Shared<T> extends Delivery<T> {
        /** Until this is set, the event needs no callback thread. */
        volatile boolean isRequested;

        Shared(CompletableFuture<T> event) {
            super(event, result -> {});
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
