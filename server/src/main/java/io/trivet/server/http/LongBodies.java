package io.trivet.server.http;

import io.trivet.server.transport.NextTurn;
import java.util.ArrayDeque;
import java.util.Queue;
import org.xnio.XnioIoThread;

/**
 * Has an I/O thread serve its sockets between two requests with long bodies. Parsing one takes tens of milliseconds, and hundreds may be ready at
 * once. The memory for bodies limits the queue. One for each thread.
 */
final class LongBodies {
    private static final int BYTES = 256 << 10;

    private static final ThreadLocal<LongBodies> OF_THREAD = ThreadLocal.withInitial(LongBodies::new);

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean isBusy;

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
                NextTurn.run(thread, () -> next(thread));
            }
        }
    }
}
