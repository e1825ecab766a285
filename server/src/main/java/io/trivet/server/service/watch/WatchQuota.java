package io.trivet.server.service.watch;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;

/** Limits the open watches of a node: their number, the connections that they keep, and their memory. Thread-safe. */
public final class WatchQuota {
    private final int maxWatches;
    private final int maxOwned;

    private int watches;
    private int owned;

    /** @param maxConnections the limit for all clients. Watches leave a tenth of it to writes and readiness probes */
    public WatchQuota(int maxWatches, int maxConnections) {
        this.maxWatches = maxWatches;
        this.maxOwned = Math.max(1, maxConnections - maxConnections / 10);
    }

    /** @throws FailureException when there is no room for the watch */
    synchronized void take(WatchedKeys keys, Watcher watcher) {
        if (watches == maxWatches) {
            throw overloaded("this node has as many watches as limits.max_watches allows");
        } else if (watcher.ownsConnection() && owned == maxOwned) {
            throw overloaded("watches have nine tenths of the connections that this node accepts");
        } else if (!watcher.memory().tryTakeSpare(keys.watchBytes())) {
            throw overloaded("watches take all the memory that this node has for them");
        }
        add(1, watcher);
    }

    synchronized void release(WatchedKeys keys, Watcher watcher) {
        add(-1, watcher);
        watcher.memory().release(keys.watchBytes());
    }

    private void add(int count, Watcher watcher) {
        watches += count;
        owned += watcher.ownsConnection() ? count : 0;
    }

    private static FailureException overloaded(String detail) {
        return FailureException.unavailable(Failure.Cause.OVERLOADED, detail);
    }
}
