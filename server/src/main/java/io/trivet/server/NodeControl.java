package io.trivet.server;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Passes requests to stop or restart to the thread of a {@link Node}. Thread-safe. */
final class NodeControl {
    volatile boolean transfersLeadership = true;
    volatile boolean isKilled;
    private final BooleanSupplier isPartitioned;
    private volatile boolean isDisconnected;
    private boolean mustStop;
    private boolean mustRestart;
    private @Nullable Thread waiter;

    /** A step of a start that may wait for other members indefinitely. */
    interface Wait<T> {
        T run() throws IOException, InterruptedException;
    }

    NodeControl(BooleanSupplier isPartitioned) {
        this.isPartitioned = isPartitioned;
    }

    /** Whether the node must exchange no message with other members. */
    boolean isIsolated() {
        return isDisconnected || isPartitioned.getAsBoolean();
    }

    /** Isolates the node permanently. */
    void disconnect() {
        isDisconnected = true;
    }

    synchronized void stop() {
        if (!mustStop && waiter != null) {
            waiter.interrupt();
        }
        mustStop = true;
        notifyAll();
    }

    synchronized void restart() {
        mustRestart = true;
        notifyAll();
    }

    synchronized boolean mustStop() {
        return mustStop;
    }

    /** Blocks until the next request, and returns false for a stop. */
    synchronized boolean awaitRestart() throws InterruptedException {
        while (!mustStop && !mustRestart) {
            wait();
        }
        mustRestart = false;
        return !mustStop;
    }

    /**
     * Runs a step that a stop may interrupt. No other code is interrupted: JRaft would leak threads, and parts would
     * not close.
     */
    <T> T interruptibly(Wait<T> step) throws IOException, InterruptedException {
        setWaiter(Thread.currentThread());
        try {
            return step.run();
        } finally {
            setWaiter(null); // the result or failure of an interrupted step proves nothing
        }
    }

    private synchronized void setWaiter(@Nullable Thread thread) throws InterruptedException {
        if (mustStop) {
            Thread.interrupted();
            throw new InterruptedException();
        }
        waiter = thread;
    }
}
