package io.trivet.simulation.engine;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a whole cluster one after the other, in the order of simulated time. All randomness comes from one seed, so the same
 * seed gives the same run. One thread.
 */
public final class EventLoop {
    /** Odd, so that similar names do not get similar random numbers. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private record Event(long at, long number, @Nullable SimulatedScheduler process, Runnable task)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
        }
    }

    private final long seed;
    private final Trace trace;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Random clients;
    private final List<Trace> listeners = new ArrayList<>();
    private long now;
    private long added;

    public EventLoop(long seed, Trace trace) {
        this.seed = seed;
        this.trace = trace;
        this.clients = random("clients");
    }

    /** Nanoseconds since the run began. */
    public long now() {
        return now;
    }

    /**
     * Returns a separate random generator for each name. So the numbers that one part of the run draws do not change
     * those of another, and a run from which a step was removed stays similar.
     */
    public Random random(String name) {
        return new Random((seed + 1) * SPREAD ^ name.hashCode() * SPREAD);
    }

    /** The random generator for whatever belongs to no process. */
    public Random random() {
        return clients;
    }

    /** Writes a line of the trace. */
    public void trace(String who, String what) {
        trace.line(now, who, what);
        listeners.forEach(listener -> listener.line(now, who, what));
    }

    /** Adds a listener to the trace, so that a scenario can inject a fault at a certain step. */
    public void listen(Trace listener) {
        listeners.add(listener);
    }

    /** Schedules a task that belongs to no process. */
    public void after(long nanos, Runnable task) {
        add(now + nanos, null, task);
    }

    void add(long at, @Nullable SimulatedScheduler process, Runnable task) {
        events.add(new Event(Math.max(at, now), added++, process, task));
    }

    /** Makes the tasks that were waiting for a process to resume due now. */
    void advance(SimulatedScheduler process, long pausedUntil) {
        List<Event> waiting = events.stream()
                .filter(event -> process.equals(event.process) && event.at == pausedUntil)
                .sorted()
                .toList();
        events.removeAll(new HashSet<>(waiting));
        waiting.forEach(event -> add(now, process, event.task));
    }

    /** Runs everything that is due up to a time. */
    public void runUntil(long end) {
        for (Event next = events.peek(); next != null && next.at <= end; next = events.peek()) {
            events.remove();
            now = next.at;
            SimulatedScheduler process = next.process;
            if (process == null) {
                next.task.run();
            } else if (process.pausedUntil() > now) {
                add(process.pausedUntil(), process, next.task);
            } else if (!process.isKilled()) {
                next.task.run();
            }
        }
        now = Math.max(now, end);
    }
}
