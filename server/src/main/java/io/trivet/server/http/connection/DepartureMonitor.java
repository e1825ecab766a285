package io.trivet.server.http.connection;

import io.undertow.server.AbstractServerConnection;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Notices that a client closes its connection, or its side of it, while its request is handled. Undertow does not read
 * in that time, so it would learn of it only when it sends the response. Thread-safe.
 */
public final class DepartureMonitor extends ReadEventFilter {
    final ClientConnection client;

    private @Nullable Runnable task;

    /** The first byte of a pipelined request, which was read while checking for the end of the stream. */
    private @Nullable ByteBuffer early;

    DepartureMonitor(StreamSourceConduit next, ClientConnection client) {
        super(next);
        this.client = client;
    }

    /**
     * Runs a task on the I/O thread if the client disconnects before the response is sent; with HTTP/2, if it resets
     * the stream. The request must have been read. If the client pipelines another request meanwhile, a disconnect may
     * go unnoticed.
     */
    public static void watch(HttpServerExchange exchange, Runnable task) {
        if (!(exchange.getConnection() instanceof AbstractServerConnection http1)) {
            Connectors.getConduitSinkChannel(exchange).setWriteListener(sink -> {
                sink.suspendWrites();
                task.run();
            });
        } else if (http1.getExtraBytes() == null
                && http1.getOriginalSourceConduit() instanceof DepartureMonitor source) {
            source.watch(task);
        }
    }

    private synchronized void watch(Runnable departed) {
        task = departed;
        next.resumeReads();
    }

    /** Called when the response is sent, and Undertow waits for the next request. */
    @Override
    public synchronized void resumeReads() {
        task = null;
        if (early == null) {
            next.resumeReads();
        } else {
            next.wakeupReads();
        }
    }

    @Override
    public synchronized void wakeupReads() {
        task = null;
        next.wakeupReads();
    }

    @Override
    public synchronized boolean isReadResumed() {
        return task == null && next.isReadResumed();
    }

    /** Undertow reads the head of a request only through this method. */
    @Override
    public int read(ByteBuffer into) throws IOException {
        ByteBuffer first = early;
        if (first == null || !into.hasRemaining()) {
            return next.read(into);
        }
        early = null;
        into.put(first);
        return 1;
    }

    /** While a task is registered, read events are handled here, and Undertow does not receive them. */
    @Override
    boolean isWanted() {
        Runnable departed;
        synchronized (this) {
            departed = task;
            if (departed == null) {
                return true;
            }
            ByteBuffer first = ByteBuffer.allocate(1);
            int count = readFirst(first);
            if (count == 0) {
                return false;
            }
            task = null;
            next.suspendReads();
            if (count > 0) {
                early = first.flip();
                return false;
            }
        }
        departed.run();
        return false;
    }

    private int readFirst(ByteBuffer into) {
        try {
            return next.read(into);
        } catch (IOException e) {
            return -1;
        }
    }
}
