package io.trivet.server.flow;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** A connection whose thread is the test. */
final class TestLink implements Transfers.Link {
    boolean isNodeBehind;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> ticks = new ArrayDeque<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void later(Duration time, Runnable task) {
        ticks.add(task);
    }

    @Override
    public void flush() {}

    @Override
    public boolean isNodeBehind() {
        return isNodeBehind;
    }

    void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Runs the ticks of this much time. */
    void pass(Duration time) {
        for (long left = time.dividedBy(FlowLimits.TICK); left > 0; left--) {
            List<Runnable> due = List.copyOf(ticks);
            ticks.clear();
            due.forEach(Runnable::run);
        }
    }
}
