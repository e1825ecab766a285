package io.trivet.server.service;

import io.trivet.server.concurrent.Threads;
import io.trivet.statemachine.ChangeListener;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the requests that wait until a key changes. Thread-safe. A request must read the key after {@link #add}, not
 * before, so that every change that the read missed wakes it.
 */
final class KeyWaiters implements ChangeListener {
    private final Map<KeyBytes, Set<Runnable>> waiting = new ConcurrentHashMap<>();
    private final Executor executor;
    private final Function<KeyChange, @Nullable KeyBytes> name;

    /**
     * @param executor wakes the waiters
     * @param name maps a change to what requests wait on, such as its key; null if it wakes none
     */
    KeyWaiters(Executor executor, Function<KeyChange, @Nullable KeyBytes> name) {
        this.executor = executor;
        this.name = name;
    }

    /**
     * Adds a waiter until it is woken, or {@link #remove removed}.
     *
     * @param wake called once the key may have changed; must not block
     */
    void add(KeyBytes key, Runnable wake) {
        waiting.compute(key, (same, waiters) -> {
            Set<Runnable> more = waiters == null ? new LinkedHashSet<>() : waiters;
            more.add(wake);
            return more;
        });
    }

    void remove(KeyBytes key, Runnable wake) {
        waiting.computeIfPresent(key, (same, waiters) -> {
            waiters.remove(wake);
            return waiters.isEmpty() ? null : waiters;
        });
    }

    /** Costs two volatile reads when no request waits. */
    @Override
    public void changed(List<KeyChange> changes) {
        if (!waiting.isEmpty()) {
            wake(changes.stream().map(name).filter(Objects::nonNull).toList());
        }
    }

    @Override
    public boolean wantsChanges() {
        return !waiting.isEmpty();
    }

    @Override
    public boolean needsPrevious(long bytes) {
        return false;
    }

    @Override
    public void replaced() {
        wake(waiting.keySet());
    }

    private void wake(Collection<KeyBytes> keys) {
        List<Runnable> woken = new ArrayList<>();
        for (KeyBytes key : keys) {
            Set<Runnable> waiters = waiting.remove(key);
            if (waiters != null) {
                woken.addAll(waiters);
            }
        }
        if (!woken.isEmpty()) {
            Threads.execute(executor, () -> woken.forEach(Runnable::run));
        }
    }
}
