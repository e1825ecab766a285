package io.trivet.server.http.answer;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.flow.Transfers;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.Flow;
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
 * Writes one answer as fast as its client takes it, and cuts off a client that takes nothing for {@link AnswerLimits#patience}. Over HTTP/2 a
 * client can leave one stream unread while it goes on with others, so each answer has a limit of time of its own. Its end does not wait for that
 * of the request's body. It counts what waits for the client as {@link Unread}. Runs on the connection's I/O thread.
 * Does not block.
 */
final class AnswerWriter {
    static final long ANY_RATE = 0;

    private static final Logger LOG = LoggerFactory.getLogger(AnswerWriter.class);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /**
     * HTTP/1 is written from this buffer of the I/O thread. A connection keeps the buffer that Undertow last wrote with headers, which would keep
     * a whole response in memory, uncounted. And the JDK would copy all of a part into direct memory, however little the socket takes.
     */
    private static final ThreadLocal<ByteBuffer> SLICE =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(FlowLimits.PART_BYTES));

    /** Makes the parts of an answer. */
    interface Listener {
        /**
         * The client has taken what was written, and can take more. The listener writes more, or calls {@link AnswerWriter#pause}. Over HTTP/2
         * this is also called during a pause, when the client resets the stream.
         */
        void taken();

        /** Whether aborting the response would free memory for others. */
        default boolean givesWay() {
            return true;
        }

        /** The writer has ended the answer, or has cut it off. Called once at most. */
        default void ended() {}
    }

    private final HttpServerExchange exchange;
    private final AnswerLimits limits;
    private final long minRate;
    private final Listener listener;
    private final StreamSinkChannel channel;
    private final Transfers connection;
    private final Unread unread;

    /** What the connection had sent before this response. The rate is that of all its streams. */
    private final long sentBefore;

    private ByteBuffer part = NOTHING;
    private boolean isLastPart;
    private boolean isShut;
    private boolean isClosed;
    private @Nullable Exception failure;

    /** Since the last wait for the client. They are progress only when the next one ends, as they may still be queued. */
    private long writtenBytes;

    private long waitedNanos;
    private long waitsSince;

    /** Set while the writer waits for the client. */
    private XnioExecutor.@Nullable Key timer;

    /** @param minRate how many bytes a second the client has to read after {@link AnswerLimits#patience} */
    AnswerWriter(HttpServerExchange exchange, AnswerLimits limits, long minRate, Listener listener) {
        this.exchange = exchange;
        this.limits = limits;
        this.minRate = minRate;
        this.listener = listener;
        this.connection = Flow.transfers(exchange);
        this.unread = new Unread(exchange, this::shorten, listener.givesWay() ? this::cutOff : null);
        this.sentBefore = connection.movedBytes();
        this.channel = exchange.getResponseChannel();
        channel.getWriteSetter().set(writable -> goOn()); // over HTTP/2 in place of the watch for a departure
    }

    private void goOn() {
        unread.sent(writtenBytes);
        writtenBytes = 0;
        if (writeRest()) {
            listener.taken();
        }
    }

    /**
     * Writes a part of the answer, without a copy. The client must have taken the one before.
     *
     * @return whether the client has taken it at once; if not, the listener hears when it has
     */
    boolean write(ByteBuffer next) {
        part = next;
        return writeRest();
    }

    /** Ends the answer behind what was written. */
    void end() {
        isLastPart = true;
        writeRest();
    }

    /** Writes the last part, and ends the answer. */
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

    /** Lets go of the rest of the part. The listener hears when the client can take more. */
    void dropPart() {
        part = NOTHING;
        count();
    }

    /** How many bytes of the part the client has not taken yet. */
    int remaining() {
        return part.remaining();
    }

    /** Whether something was written since the last pause, and is counted. */
    boolean hasBuffers() {
        return unread.isHeld();
    }

    private void count() {
        unread.hold(isClosed ? 0 : Flow.responseBytes(exchange, part.capacity()));
    }

    /** Writes what the client has not taken yet. Returns whether the next part may follow. */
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
     * Sends what was written, and then pauses. It flushes twice: Undertow says that all is sent when the client's window had room for a part,
     * and would keep the rest until more is written.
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

    /** Goes on once the client can take more, and the thread's other connections have had their turn. */
    void awaitClient() {
        long takenBytes = connection.movedBytes() - sentBefore + writtenBytes;
        long allowedNanos = minRate == ANY_RATE
                ? Long.MAX_VALUE
                : limits.patience().toNanos() + TimeUnit.SECONDS.toNanos(takenBytes) / minRate;
        if (waitedNanos > allowedNanos) {
            fail(new IOException("the client took only " + takenBytes + " bytes in "
                    + Duration.ofNanos(waitedNanos).toSeconds() + " s"));
            return;
        } else if (timer == null) {
            waitsSince = limits.scheduler().nanoTime();
            timer = IoThreads.after(exchange.getIoThread(), limits.patience(), this::timeOut);
        }
        count();
        channel.resumeWrites();
    }

    private void timeOut() {
        fail(new IOException("the client took nothing for " + limits.patience().toMillis() + " ms"));
    }

    /** Runs at intervals while the client is slow. Frees what it has read of a long part. */
    private void shorten() {
        if (part.capacity() > FlowLimits.SMALL_BYTES && part.remaining() <= part.capacity() / 2) {
            part = ByteBuffer.allocate(part.remaining()).put(part).flip();
            count();
        }
    }

    /** There is nothing to write for now, so the writer does not wait for the client. */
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
        LOG.debug("an answer was cut off", e);
        failure = e;
        cutOff();
    }

    /** Why the writer has cut the answer off by itself; null if it has not. */
    @Nullable Exception failure() {
        return failure;
    }

    /** Ends the answer so that the client notices that it is not whole. Not once it is over: the connection may serve the next request by now. */
    void cutOff() {
        if (!isClosed) {
            close();
            listener.ended();
            ClientConnection.cutOff(exchange, channel);
        }
    }

    /** The answer is over: nothing more is written. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            part = NOTHING;
            pause();
        }
    }
}
