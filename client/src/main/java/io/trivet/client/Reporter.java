package io.trivet.client;

import io.trivet.client.http.wire.Failures;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls the listeners of one recipe, as {@link RecipeOptions} promises. Thread-safe; nothing blocks. */
final class Reporter<S> {
    private static final int MAX_QUEUED = 1_000;

    private final String name;
    private final Executor callbacks;
    private final Supplier<S> state;
    private final @Nullable Consumer<S> onState;
    private final @Nullable Consumer<Throwable> onFailure;
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private boolean isDraining;
    private @Nullable S reported;
    private boolean hasLogged;

    /** @param state must not take a lock that is held during a call of this class */
    Reporter(String kind, Object subject, RecipeOptions<?, S> options, Executor callbacks, Supplier<S> state) {
        this.name = kind + " " + subject.toString().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
        this.callbacks = callbacks;
        this.state = state;
        this.onState = options.stateListener();
        this.onFailure = options.failureListener();
    }

    /** Reports the state, if it has changed. */
    void refresh() {
        if (queueState()) {
            callbacks.execute(this::drain);
        }
    }

    private synchronized boolean queueState() {
        S now = state.get();
        if (now.equals(reported)) {
            return false;
        }
        reported = now;
        hasLogged = false;
        Consumer<S> listener = onState;
        return listener != null && queue(() -> listener.accept(now));
    }

    void failed(Throwable failure) {
        if (queueFailure(Failures.unwrap(failure))) {
            callbacks.execute(this::drain);
        }
    }

    private synchronized boolean queueFailure(Throwable failure) {
        Consumer<Throwable> listener = onFailure;
        if (listener != null) {
            return queue(() -> listener.accept(failure));
        }
        boolean isFirst = !hasLogged;
        hasLogged = true;
        return isFirst && queue(() -> warn(name + " has failed, and is retried", failure));
    }

    /** Returns whether the caller must start a drain. */
    private boolean queue(Runnable call) {
        if (queued.size() == MAX_QUEUED) {
            queued.remove();
        }
        queued.add(call);
        boolean starts = !isDraining;
        isDraining = true;
        return starts;
    }

    private void drain() {
        for (Runnable call = next(); call != null; call = next()) {
            try {
                call.run();
            } catch (Throwable e) { // a listener may throw anything, declared or not
                warn("a listener of " + name + " has failed", e);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        isDraining = !queued.isEmpty();
        return queued.poll();
    }

    private static void warn(String message, Throwable failure) {
        System.getLogger("io.trivet.client").log(Level.WARNING, message, failure);
    }
}
