package io.trivet.server.http.connection;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.transport.IoThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

/**
 * The budget of one source of work, such as a socket, between two polls of an I/O thread. XNIO polls no socket while a
 * task or a timer is due, so work that causes more of itself would starve all other sockets. Used by that thread only.
 */
public final class TurnBudget {
    private static final ThreadLocal<NextPoll> NEXT_POLL = ThreadLocal.withInitial(NextPoll::new);

    private record Task(int cost, Runnable run) {}

    private final Queue<Task> waiting = new ArrayDeque<>(0);
    private long spent;

    /**
     * Runs a task once the current I/O thread has served its sockets. The task is dropped if the thread is about to
     * exit.
     */
    public static void afterPoll(Runnable task) {
        NEXT_POLL.get().add(task);
    }

    boolean isOver() {
        return spent >= FlowLimits.TURN_BYTES;
    }

    void spend(int bytes) {
        boolean wasOver = isOver();
        spent += bytes;
        if (isOver() && !wasOver) {
            afterPoll(this::begin);
        }
    }

    /** Runs a task now, or in a later turn if this one is over. Tasks keep their order. */
    public void run(int cost, Runnable task) {
        waiting.add(new Task(cost, task));
        runWaiting();
    }

    private void begin() {
        spent = 0;
        runWaiting();
    }

    private void runWaiting() {
        while (!isOver() && !waiting.isEmpty()) {
            Task next = waiting.remove();
            spend(next.cost());
            next.run().run();
        }
    }

    /** Detects the next poll of its thread. A timer would not work, as other tasks may outlast any delay. */
    private static final class NextPoll {
        private final XnioIoThread thread = XnioIoThread.requireCurrentThread();
        private final List<Runnable> tasks = new ArrayList<>();

        /** A pipe that is always writable, so each poll reports it. Closed with the thread. */
        private @Nullable StreamSinkChannel pipe;

        void add(Runnable task) {
            tasks.add(task);
            try {
                if (pipe == null) {
                    pipe = thread.createHalfDuplexPipe().getRightSide();
                    pipe.getWriteSetter().set(writable -> {
                        writable.suspendWrites();
                        submit(Duration.ZERO);
                    });
                }
                pipe.resumeWrites();
            } catch (IOException noFileDescriptors) {
                submit(Duration.ofMillis(1));
            }
        }

        private void submit(Duration delay) {
            tasks.forEach(task -> IoThreads.after(thread, delay, task));
            tasks.clear();
        }
    }
}
