package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.connection.TransferMemory;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of a {@link Source} as fast as its client reads them, without a thread of its own. Of what the client has not read yet it
 * holds one message. Runs on the connection's I/O thread, except for {@link #start}, {@link #wake} and {@link #cutOffAfter}, which any thread may
 * call.
 */
public abstract class Sender {
    /** Shorter messages do not count as unread. */
    static final int SHORT_BYTES = ResponseMemory.TINY_BYTES;

    /** The messages of one answer. Called on the connection's I/O thread, and must not block. */
    public interface Source {
        /**
         * The next message; null when there is none yet. Then the source calls {@link Sender#wake} once there is one. The first message sends the
         * headers too, even if it is empty.
         */
        byte @Nullable [] next();

        /** Whether no message follows. */
        boolean hasEnded();

        /** The answer is over, ended by the client or by this node. Called once. */
        void closed();
    }

    protected final HttpServerExchange exchange;
    protected final AnswerLimits limits;
    protected final Source source;
    private final AtomicBoolean isAwake = new AtomicBoolean();

    /** The memory of a long message. */
    private TransferMemory.@Nullable Share share;

    protected Sender(HttpServerExchange exchange, AnswerLimits limits, Source source) {
        this.exchange = exchange;
        this.limits = limits;
        this.source = source;
    }

    /** Begins to send. Must be called once. */
    public abstract void start();

    /** Sends what the source has, as far as the client takes it. */
    protected abstract void send();

    /** Ends the answer in a way that tells the client that it is not whole. */
    public abstract void cutOff();

    /** Cuts the answer off unless it has ended after some time. */
    public final void cutOffAfter(Duration time) {
        IoThreads.after(exchange.getIoThread(), time, this::cutOff);
    }

    /** Says that there is a message, or that the answer has ended. */
    public final void wake() {
        if (isAwake.compareAndSet(false, true)) {
            execute(() -> {
                isAwake.set(false);
                send();
            });
        }
    }

    /**
     * Takes memory for the next message, until the client has taken that. Returns false when other clients have too much.
     *
     * @param bytes how long the message is, about
     */
    public final boolean reserve(int bytes) {
        if (bytes <= SHORT_BYTES) {
            return true;
        }
        share = limits.unread().tryTake(bytes, () -> execute(this::cutOff));
        return share != null;
    }

    /** The same for a source that can wait for the memory. */
    public final boolean reserveIfSpare(int bytes) {
        if (bytes <= SHORT_BYTES) {
            return true;
        }
        share = limits.unread().tryTakeForPart(bytes, () -> execute(this::cutOff));
        return share != null;
    }

    /** Counts a message at its real length, which may be far above what was reserved. */
    protected final void count(byte[] message) {
        if (share != null) {
            share.resize(message.length);
        } else if (message.length > 2 * SHORT_BYTES) { // short ones are sent together
            share = limits.unread().take(message.length, () -> execute(this::cutOff));
        }
    }

    /** The client has taken so many more bytes. */
    public final void progressed(int bytes) {
        if (share != null) {
            share.progressed(bytes);
        }
    }

    protected final boolean hasReserved() {
        return share != null;
    }

    protected final void giveBack() {
        if (share != null) {
            share.giveBack();
            share = null;
        }
    }

    protected final void execute(Runnable task) {
        Threads.execute(exchange.getIoThread(), task);
    }
}
