package io.trivet.client;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of an {@link Election}, a {@link Registration} or a {@link Cache}.
 *
 * <pre>{@code
 * client.register("services/web/a", "10.0.0.7:80", o -> o
 *         .onState(state -> log.info("the registration is {}", state))
 *         .onFailure(failure -> log.warn("the registration has failed, and is retried", failure)));
 * }</pre>
 *
 * <p>They are called one at a time and in order, on a callback thread of the client. A slow listener does not delay the recipe. If it lags
 * by more than 1,000 calls, the oldest are dropped. Its exceptions are logged.
 *
 * @param <T> the type of these options
 * @param <S> the type of the recipe's state
 */
public abstract sealed class RecipeOptions<T extends RecipeOptions<T, S>, S>
        permits ElectionOptions, RegistrationOptions, CacheOptions {
    private @Nullable Consumer<S> onState;
    private @Nullable Consumer<Throwable> onFailure;

    RecipeOptions() {}

    abstract T self();

    /** Sets the listener for the first state, and for each change of it. */
    public T onState(Consumer<S> listener) {
        onState = Objects.requireNonNull(listener, "listener");
        return self();
    }

    /**
     * Sets the listener for failures. The recipe retries after each of them. Without this listener, the first failure in each state is a
     * warning of the {@link System.Logger} {@code io.trivet.client}.
     */
    public T onFailure(Consumer<Throwable> listener) {
        onFailure = Objects.requireNonNull(listener, "listener");
        return self();
    }

    @Nullable Consumer<S> stateListener() {
        return onState;
    }

    @Nullable Consumer<Throwable> failureListener() {
        return onFailure;
    }
}
