package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.ChannelListeners;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.StreamSinkConduit;

/**
 * Closes a connection whose client reads nothing of a response for too long. Undertow's own timeout uses the wall
 * clock, counts the time in which there is nothing to write, and ends an aborted response as if it were complete.
 * Thread-safe.
 */
final class WriteTimeout extends AbstractStreamSinkConduit<StreamSinkConduit> {
    private final Scheduler scheduler;
    private final StreamConnection connection;
    private final long nanos;
    private volatile long progressed;
    private XnioExecutor.@Nullable Key timer;

    private WriteTimeout(Scheduler scheduler, StreamConnection connection, Duration timeout, StreamSinkConduit next) {
        super(next);
        this.scheduler = scheduler;
        this.connection = connection;
        this.nanos = timeout.toNanos();
    }

    /** Must be called before anything is written. */
    static void on(Scheduler scheduler, StreamConnection connection, Duration timeout) {
        ConduitStreamSinkChannel channel = connection.getSinkChannel();
        channel.setConduit(new WriteTimeout(scheduler, connection, timeout, channel.getConduit()));
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return (int) progress(next.write(from));
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        return progress(next.write(from, offset, length));
    }

    @Override
    public int writeFinal(ByteBuffer from) throws IOException {
        return (int) progress(next.writeFinal(from));
    }

    @Override
    public long writeFinal(ByteBuffer[] from, int offset, int length) throws IOException {
        return progress(next.writeFinal(from, offset, length));
    }

    private long progress(long written) {
        if (written > 0) {
            progressed = scheduler.nanoTime();
        }
        return written;
    }

    /**
     * Starts the timer: the client has not accepted everything yet, and the rest is written when it can accept more.
     */
    @Override
    public void resumeWrites() {
        start();
        next.resumeWrites();
    }

    @Override
    public void wakeupWrites() {
        start();
        next.wakeupWrites();
    }

    @Override
    public void suspendWrites() {
        next.suspendWrites();
        stop();
    }

    @Override
    public void truncateWrites() throws IOException {
        stop();
        next.truncateWrites();
    }

    private synchronized void start() {
        if (timer == null) {
            progressed = scheduler.nanoTime();
            schedule(nanos);
        }
    }

    private synchronized void stop() {
        if (timer != null) {
            timer.remove();
            timer = null;
        }
    }

    private void schedule(long delay) {
        timer = connection.getIoThread().executeAfter(this::check, delay, TimeUnit.NANOSECONDS);
    }

    private void check() {
        synchronized (this) {
            if (timer == null) {
                return;
            }
            long left = nanos - (scheduler.nanoTime() - progressed);
            if (left > 0) {
                schedule(left);
                return;
            }
            timer = null;
        }
        IoUtils.safeClose(connection);
        // Notify a waiting writer that the connection is closed.
        ConduitStreamSinkChannel channel = connection.getSinkChannel();
        ChannelListeners.invokeChannelListener(channel, channel.getWriteListener());
    }
}
