package io.trivet.client.http;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Limits the number of concurrent calls, and queues the rest. Thread-safe. */
final class Gate {
    private final int maxRunning;
    private final int maxWaiting;
    private final Executor executor;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    /** @param executor runs the queued calls */
    Gate(int maxRunning, int maxWaiting, Executor executor) {
        this.maxRunning = maxRunning;
        this.maxWaiting = maxWaiting;
        this.executor = executor;
    }

    /**
     * Runs a call, now or later. Each call must {@link #leave}.
     *
     * @return false if the queue is full
     */
    boolean enter(Runnable call) {
        synchronized (this) {
            if (running == maxRunning) {
                return waiting.size() < maxWaiting && waiting.add(call);
            }
            running++;
        }
        call.run();
        return true;
    }

    void leave() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                running--;
            }
        }
        if (next != null) {
            executor.execute(next);
        }
    }
}
