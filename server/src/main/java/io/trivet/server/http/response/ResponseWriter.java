package io.trivet.server.http.response;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.flow.Transfers;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.text.Durations;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.XnioExecutor;
import org.xnio.channels.StreamSinkChannel;

/**
 * Writes one response as fast as its client reads it, and aborts it if the client reads nothing for
 * {@link ResponseLimits#idleTimeout}. Over HTTP/2 a client can leave one stream unread while it continues with others, so
 * each response has its own timeout. The response completes without waiting for the end of the request's body. Bytes
 * that wait for the client are counted as {@link UnreadResponseMemory}. Runs on the connection's I/O thread. Does not block.
 */
final class ResponseWriter {
    static final long ANY_RATE = 0;

    private static final Logger LOG = LoggerFactory.getLogger(ResponseWriter.class);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /**
     * HTTP/1 is written from this buffer of the I/O thread. A connection keeps the buffer that Undertow last wrote with
     * headers, which would keep a whole response in memory, uncounted. And the JDK would copy all of a part into direct
     * memory, however little the socket accepts.
     */
    private static final ThreadLocal<ByteBuffer> SLICE =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(FlowLimits.PART_BYTES));

    /** Produces the parts of a response. */
    interface Listener {
        /**
         * Called when the client has accepted what was written, and can accept more. The listener writes more, or calls
         * {@link ResponseWriter#pause}. Over HTTP/2 this is also called during a pause, when the client resets the
         * stream.
         */
        void onWritable();

        /** Whether aborting the response would free memory for others. */
        default boolean abortFreesMemory() {
            return true;
        }

        /** Called when the writer has completed or aborted the response. Called at most once. */
        default void ended() {}
    }

    private final HttpServerExchange exchange;
    private final ResponseLimits limits;
    private final long minRate;
    private final Listener listener;
    private final StreamSinkChannel channel;
    private final Transfers connection;
    private final UnreadResponseMemory unread;

    /** The bytes that the connection had sent before this response. The rate is measured over all its streams. */
    private final long sentBefore;

    private ByteBuffer part = NOTHING;
    private boolean isLastPart;
    private boolean isShut;
    private boolean isClosed;
    private @Nullable Exception failure;

    /**
     * The bytes written since the last wait for the client. They count as progress only when the next wait ends, as
     * they may still be queued.
     */
    private long writtenBytes;

    private long waitedNanos;
    private long waitsSince;

    /** Set while the writer waits for the client. */
    private XnioExecutor.@Nullable Key timer;

    /**
     * @param minRate the bytes per second that the client must read, after a grace period of
     *     {@link ResponseLimits#idleTimeout}
     */
    ResponseWriter(HttpServerExchange exchange, ResponseLimits limits, long minRate, Listener listener) {
        this.exchange = exchange;
        this.limits = limits;
        this.minRate = minRate;
        this.listener = listener;
        this.connection = Flow.transfers(exchange);
        this.unread =
                new UnreadResponseMemory(exchange, this::shorten, listener.abortFreesMemory() ? this::abort : null);
        this.sentBefore = connection.movedBytes();
        this.channel = exchange.getResponseChannel();
        channel.getWriteSetter()
                .set(writable -> resume()); // over HTTP/2 this replaces the listener of DepartureMonitor
    }

    private void resume() {
        unread.sent(writtenBytes);
        writtenBytes = 0;
        if (writeRest()) {
            listener.onWritable();
        }
    }

    /**
     * Writes a part of the response, without a copy. The client must have accepted the previous part.
     *
     * @return whether the client has accepted it at once; if not, the listener is notified when it has
     */
    boolean write(ByteBuffer next) {
        part = next;
        return writeRest();
    }

    /** Completes the response after what was written. */
    void end() {
        isLastPart = true;
        writeRest();
    }

    /** Writes the last part, and completes the response. */
    void end(ByteBuffer last) {
        part = last;
        end();
    }

    /** Takes over the reservation for what is written next. */
    void adopt(Pool.@Nullable Reservation reserved) {
        unread.adopt(reserved);
        if (isClosed) {
            count();
        }
    }

    /** Discards the rest of the part. The listener is notified when the client can accept more. */
    void dropPart() {
        part = NOTHING;
        count();
    }

    /** The number of bytes of the current part that the client has not accepted yet. */
    int remaining() {
        return part.remaining();
    }

    /** Whether the writer holds memory for what was written since the last pause. */
    boolean hasBuffers() {
        return unread.isHeld();
    }

    private void count() {
        unread.hold(isClosed ? 0 : Flow.responseBytes(exchange, part.capacity()));
    }

    /** Writes the rest of the current part. Returns whether the next part may follow. */
    boolean writeRest() {
        if (isClosed) {
            return false;
        }
        try {
            while (part.hasRemaining()) {
                int count = writeSlice();
                if (count == 0) {
                    awaitClient();
                    return false;
                }
                writtenBytes += count;
                stopTimer();
            }
            if (!isLastPart) {
                if (part.capacity() > 0) {
                    dropPart();
                }
                return true;
            }
            part = NOTHING;
            if (!isShut) {
                isShut = true;
                channel.shutdownWrites();
            }
            if (!channel.flush()) {
                awaitClient();
                return false;
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
            return false;
        }
        close();
        listener.ended();
        exchange.endExchange();
        return false;
    }

    private int writeSlice() throws IOException {
        ByteBuffer all = part;
        if (!(exchange.getConnection() instanceof HttpServerConnection)) {
            return channel.write(all);
        }
        ByteBuffer slice = SLICE.get().clear();
        int length = Math.min(all.remaining(), slice.capacity());
        int count = channel.write(slice.put(0, all, all.position(), length).limit(length));
        all.position(all.position() + slice.position());
        return count;
    }

    /**
     * Flushes what was written, and then pauses. It flushes twice: Undertow reports that all is sent when the client's
     * window had room for only some of it, and would keep the rest until more is written.
     */
    void flush() {
        try {
            boolean isSent = channel.flush();
            if (isSent && channel.flush()) {
                pause();
            } else {
                awaitClient();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Resumes once the client can accept more, and the thread's other connections have had their turn. */
    void awaitClient() {
        long acceptedBytes = connection.movedBytes() - sentBefore + writtenBytes;
        long allowedNanos = minRate == ANY_RATE
                ? Long.MAX_VALUE
                : limits.idleTimeout().toNanos() + TimeUnit.SECONDS.toNanos(acceptedBytes) / minRate;
        if (waitedNanos > allowedNanos) {
            fail(new IOException("the client took only " + acceptedBytes + " bytes in "
                    + Durations.format(Duration.ofNanos(waitedNanos))));
            return;
        } else if (timer == null) {
            waitsSince = limits.scheduler().nanoTime();
            timer = IoThreads.after(exchange.getIoThread(), limits.idleTimeout(), this::timeOut);
        }
        count();
        channel.resumeWrites();
    }

    private void timeOut() {
        fail(new IOException(
                "the client took nothing for " + limits.idleTimeout().toMillis() + " ms"));
    }

    /** Frees the portion of a long part that is already sent. Runs at intervals while the client is slow. */
    private void shorten() {
        if (part.capacity() > FlowLimits.SMALL_BYTES && part.remaining() <= part.capacity() / 2) {
            part = ByteBuffer.allocate(part.remaining()).put(part).flip();
            count();
        }
    }

    /** Stops waiting for the client, as there is nothing to write for now. */
    void pause() {
        channel.suspendWrites();
        stopTimer();
        unread.hold(0);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.remove();
            timer = null;
            waitedNanos += limits.scheduler().nanoTime() - waitsSince;
        }
    }

    private void fail(Exception e) {
        LOG.debug("a response was aborted", e);
        failure = e;
        abort();
    }

    /** Why the writer has aborted the response by itself; null if it has not. */
    @Nullable Exception failure() {
        return failure;
    }

    /**
     * Aborts the response, so that the client notices that it is incomplete. Does nothing once the writer is closed:
     * the connection may be serving the next request by now.
     */
    void abort() {
        if (!isClosed) {
            close();
            listener.ended();
            ClientConnection.abortResponse(exchange, channel);
        }
    }

    /** Closes the writer: nothing more is written. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            part = NOTHING;
            pause();
        }
    }
}
