package io.trivet.server.http;

import io.trivet.server.transport.IoThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

/**
 * Has an I/O thread serve its sockets between two requests with long bodies. Parsing one takes tens of milliseconds, and hundreds may be ready at
 * once. The memory for bodies limits the queue. One for each thread.
 */
final class LongBodies {
    private static final int BYTES = 256 << 10;

    private static final ThreadLocal<LongBodies> OF_THREAD = ThreadLocal.withInitial(LongBodies::new);

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean isBusy;

    /** Is always writable, so it tells when the thread has polled its sockets. Closed with the thread. */
    private @Nullable StreamSinkChannel pipe;

    private LongBodies() {}

    /** Handles a request now, or in its turn if its body is long. Must be called on the thread. */
    static void inTurn(XnioIoThread thread, int bodyBytes, Runnable handle) {
        if (bodyBytes < BYTES) {
            handle.run();
            return;
        }
        LongBodies own = OF_THREAD.get();
        own.waiting.add(handle);
        if (!own.isBusy) {
            own.next(thread);
        }
    }

    private void next(XnioIoThread thread) {
        Runnable handle = waiting.poll();
        isBusy = handle != null;
        if (handle != null) {
            try {
                handle.run();
            } finally {
                nextAfterSockets(thread);
            }
        }
    }

    /** A timer would not do: XNIO polls no socket while a task or a timer is due, and the request's own tasks may outlast any delay. */
    private void nextAfterSockets(XnioIoThread thread) {
        try {
            if (pipe == null) {
                pipe = thread.createHalfDuplexPipe().getRightSide();
                pipe.getWriteSetter().set(writable -> {
                    writable.suspendWrites();
                    nextAsTask(thread);
                });
            }
            pipe.resumeWrites();
        } catch (IOException noFileDescriptors) {
            nextAsTask(thread);
        }
    }

    private void nextAsTask(XnioIoThread thread) {
        IoThreads.after(thread, Duration.ZERO, () -> next(thread));
    }
}
