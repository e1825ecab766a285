package io.trivet.server.http.response;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of a {@link Source} as fast as its client reads them, without a thread of its own. It buffers at
 * most one message that the client has not read. Runs on the connection's I/O thread, except for {@link #start},
 * {@link #wake} and {@link #abortAfter}, which any thread may call.
 */
public abstract class Sender {
    /** The messages of one response. Called on the connection's I/O thread, and must not block. */
    public interface Source {
        /**
         * The next message; null when there is none yet. Then the source calls {@link Sender#wake} once there is one. The first message sends the
         * headers too, even if it is empty.
         */
        byte @Nullable [] next();

        /** Whether the source has no further messages. */
        boolean hasEnded();

        /** Called once, when the client or this node has closed the response. */
        void closed();
    }

    protected final HttpServerExchange exchange;
    protected final ResponseLimits limits;
    protected final Source source;
    private final AtomicBoolean isAwake = new AtomicBoolean();

    /** The memory for a message that had to wait, or its place in the queue. */
    private Pool.@Nullable Reservation reservation;

    /** Whether a message was produced with {@link #reservation}. */
    private boolean isUsed;

    protected Sender(HttpServerExchange exchange, ResponseLimits limits, Source source) {
        this.exchange = exchange;
        this.limits = limits;
        this.source = source;
    }

    /** Starts sending. Must be called once. */
    public abstract void start();

    /** Sends the source's messages, as far as the client accepts them. */
    protected abstract void send();

    /** Aborts the response, so that the client notices that it is incomplete. */
    public abstract void abort();

    /** Aborts the response unless it completes within the given time. */
    public final void abortAfter(Duration time) {
        IoThreads.after(exchange.getIoThread(), time, this::abort);
    }

    /** Signals that the source has a message, or has ended. */
    public final void wake() {
        if (isAwake.compareAndSet(false, true)) {
            execute(() -> {
                isAwake.set(false);
                send();
            });
        }
    }

    /** Whether there is memory now for a message of about this size. */
    public final boolean hasRoom(int bytes) {
        return Flow.hasRoom(exchange, bytes);
    }

    /**
     * Like {@link #hasRoom}, but queues for the memory if there is none. The source is polled again once it is
     * reserved.
     */
    public final boolean reserve(int bytes) {
        long needed = Flow.responseBytes(exchange, bytes);
        if (reservation != null && reservation.isHeld()) {
            if (reservation.tryGrow(needed)) {
                isUsed |= bytes >= (reservation.bytes() - Flow.responseBytes(exchange, 0)) / 2;
                return true;
            }
            cancelReservation();
        }
        if (hasRoom(bytes)) {
            return true;
        } else if (reservation == null) {
            reservation = Flow.transfers(exchange).reserveResponse(needed, this::granted);
        }
        return false;
    }

    /** Whether {@link #reserve} has queued for memory that is not granted yet. */
    public final boolean awaitsMemory() {
        return reservation != null && !reservation.isHeld();
    }

    private void granted(Pool.Reservation granted) {
        send();
        if (granted.equals(reservation)) {
            IoThreads.after(exchange.getIoThread(), FlowLimits.KEEP_RESERVATION, () -> {
                if (granted.equals(reservation)) {
                    cancelReservation();
                }
            });
        }
    }

    /** Hands over the reservation with which the source has produced its message; null if it needed none. */
    protected final Pool.@Nullable Reservation handOverReservation() {
        Pool.Reservation used = isUsed ? reservation : null;
        reservation = isUsed ? null : reservation;
        isUsed = false;
        return used;
    }

    /**
     * Releases a used reservation that was not handed over. Must be called after the source was polled, in case it had
     * no message.
     */
    protected final void endReservation() {
        if (isUsed) {
            cancelReservation();
        }
    }

    protected final void cancelReservation() {
        isUsed = false;
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
    }

    protected final void execute(Runnable task) {
        Threads.execute(exchange.getIoThread(), task);
    }
}
