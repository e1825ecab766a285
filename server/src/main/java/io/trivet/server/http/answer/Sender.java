package io.trivet.server.http.answer;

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
 * Sends the messages of a {@link Source} as fast as its client reads them, without a thread of its own. Of what the client has not read yet it
 * holds one message. Runs on the connection's I/O thread, except for {@link #start}, {@link #wake} and {@link #cutOffAfter}, which any thread may
 * call.
 */
public abstract class Sender {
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

    /** The memory for a message that had to wait, or its place in the queue. */
    private Pool.@Nullable Reservation reservation;

    /** Whether a message was made with it. */
    private boolean isUsed;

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

    /** Whether a message of about so many bytes may be made now. */
    public final boolean hasRoom(int bytes) {
        return Flow.hasRoom(exchange, bytes);
    }

    /** The same, but if not, it queues for the memory. The source is asked again once that is reserved. */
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

    /** Whether what {@link #reserve} has queued for is not there yet. */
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

    /** Hands over the reservation with which the source has made its message; null if it needed none. */
    protected final Pool.@Nullable Reservation handOverReservation() {
        Pool.Reservation used = isUsed ? reservation : null;
        reservation = isUsed ? null : reservation;
        isUsed = false;
        return used;
    }

    /** Must be called after the source was asked, in case it had no message. */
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
