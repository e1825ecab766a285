package io.trivet.server.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

/**
 * Runs tasks once an I/O thread has served its sockets. A timer would not do: XNIO polls no socket while a task or a timer is due, and other
 * tasks may outlast any delay. One for each thread.
 */
public final class NextTurn {
    private static final ThreadLocal<NextTurn> OF_THREAD = ThreadLocal.withInitial(NextTurn::new);

    private final XnioIoThread thread = XnioIoThread.requireCurrentThread();
    private final List<Runnable> tasks = new ArrayList<>();

    /** Is always writable, so each poll reports it. Closed with the thread. */
    private @Nullable StreamSinkChannel pipe;

    private NextTurn() {}

    /** May be called on any thread. The task does not run if the I/O thread is about to end. */
    public static void run(XnioIoThread thread, Runnable task) {
        IoThreads.after(thread, Duration.ZERO, () -> OF_THREAD.get().add(task));
    }

    private void add(Runnable task) {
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
