package io.trivet.client;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link Cache}.
 *
 * <pre>{@code
 * client.cache(Range.prefix("config/"), o -> o.onChange(event -> reconfigure(event.changes())));
 * }</pre>
 */
public final class CacheOptions extends RecipeOptions<CacheOptions, Cache.State> {
    private Duration staleAfter = Duration.ofSeconds(20);
    private @Nullable Consumer<WatchEvent> onChange;
    private Runnable onReload = () -> {};

    CacheOptions() {}

    @Override
    CacheOptions self() {
        return this;
    }

    /**
     * Sets the {@linkplain Cache#staleness staleness} above which the state is {@link Cache.State#STALE}; 20 s by default. The cache checks
     * its staleness four times in this period. Each check costs a small read, and with a shorter period often a short watch too.
     */
    public CacheOptions staleAfter(Duration age) {
        staleAfter = Recipes.positive(age, "the staleness");
        return this;
    }

    /**
     * Sets the listener for changes of the records. It is called after the cache has changed, with events of the kind
     * {@link WatchEvent.Kind#CHANGE} whose changes have their previous records. The first event has the initial records, if there are any,
     * and comes before {@code cache} returns. So take the records from the event, not from a field that holds the cache. A reload causes
     * one event, with the differences.
     *
     * <p>The cache does not advance while this listener runs, so the listener must not wait for a later revision. Its exceptions count as
     * {@linkplain #onFailure failures}, and do not stop the cache.
     */
    public CacheOptions onChange(Consumer<WatchEvent> listener) {
        onChange = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Sets the listener for reloads. It is called after each load but the first, even if no record differs, and under the same rules as
     * {@link #onChange}. Only a reload moves the cache to another {@linkplain Cache#incarnation incarnation}.
     */
    public CacheOptions onReload(Runnable listener) {
        onReload = Objects.requireNonNull(listener, "listener");
        return this;
    }

    Runnable reloadListener() {
        return onReload;
    }

    Duration staleAfter() {
        return staleAfter;
    }

    @Nullable Consumer<WatchEvent> changeListener() {
        return onChange;
    }
}
