package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.xnio.XnioIoThread;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.StreamSinkConduit;

/**
 * A response that is held back for some time, or until the node stops. It needs no thread.
 *
 * <p>etcd's gateway holds back the response that there is no leader, or that the node is starting. Patroni tries
 * another node only when it gets no response within three seconds. If a partitioned node responded sooner, Patroni
 * would retry it again and again, and make PostgreSQL read-only after ten.
 */
public final class HeldResponse extends AbstractStreamSinkConduit<StreamSinkConduit> {
    private final XnioIoThread thread;
    private boolean isHeld = true;
    private boolean isResumed;

    private HeldResponse(StreamSinkConduit next, XnioIoThread thread) {
        super(next);
        this.thread = thread;
    }

    /** Must be called before any of the response is written, and after {@link LastingResponses#attachTo}. */
    public static void hold(HttpServerExchange exchange, Duration time) {
        exchange.addResponseWrapper((factory, responding) -> {
            HeldResponse held = new HeldResponse(factory.create(), responding.getIoThread());
            LastingResponses.add(responding, () -> Threads.execute(held.thread, held::release));
            IoThreads.after(held.thread, time, held::release);
            return held;
        });
    }

    private synchronized void release() {
        isHeld = false;
        if (isResumed) {
            next.wakeupWrites();
        }
    }

    @Override
    public synchronized int write(ByteBuffer from) throws IOException {
        return isHeld ? 0 : next.write(from);
    }

    @Override
    public synchronized long write(ByteBuffer[] from, int offset, int length) throws IOException {
        return isHeld ? 0 : next.write(from, offset, length);
    }

    @Override
    public synchronized int writeFinal(ByteBuffer from) throws IOException {
        return isHeld ? 0 : next.writeFinal(from);
    }

    @Override
    public synchronized long writeFinal(ByteBuffer[] from, int offset, int length) throws IOException {
        return isHeld ? 0 : next.writeFinal(from, offset, length);
    }

    @Override
    public synchronized boolean flush() throws IOException {
        return !isHeld && next.flush();
    }

    @Override
    public synchronized void resumeWrites() {
        isResumed = true;
        if (!isHeld) {
            next.resumeWrites();
        }
    }

    @Override
    public synchronized void suspendWrites() {
        isResumed = false;
        next.suspendWrites();
    }

    @Override
    public synchronized boolean isWriteResumed() {
        return isResumed;
    }
}
