package io.trivet.server.transport;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The computations of TLS handshakes that wait for a thread, at most one for each open connection. Thread-safe.
 *
 * <p>Handshakes that have begun go first, and then the newest. Peers wait only for a short time, and retry. In the order of
 * arrival, a long queue would reach each of them just as it leaves, and would never become shorter.
 */
final class HandshakeQueue {
    private final Executor threads;
    private final SequencedSet<Runnable> begun = new LinkedHashSet<>();
    private final SequencedSet<Runnable> arrived = new LinkedHashSet<>();

    /** @param threads may reject a task while another is queued, as each task empties this queue */
    HandshakeQueue(Executor threads) {
        this.threads = threads;
    }

    /** @param isNew whether this is the first computation for an incoming connection */
    void add(Runnable computation, boolean isNew) {
        synchronized (this) {
            (isNew ? arrived : begun).add(computation);
        }
        try {
            threads.execute(this::runAll);
        } catch (RejectedExecutionException e) {
            return; // a queued task will run it, or the node is stopping
        }
    }

    /** Drops a computation, unless it has started. */
    synchronized void remove(Runnable computation) {
        begun.remove(computation);
        arrived.remove(computation);
    }

    private void runAll() {
        for (Runnable computation = next(); computation != null; computation = next()) {
            computation.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        if (!begun.isEmpty()) {
            return begun.removeFirst();
        }
        return arrived.isEmpty() ? null : arrived.removeLast();
    }
}
