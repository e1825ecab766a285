package io.trivet.server.flow;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the request head that is arriving on a connection. Its length is not known in advance. So a long head reserves the most
 * that a head can need, at once: heads that each held a part of the pool could wait for each other. Without a reservation, a head counts
 * with its connection, in {@link NodeMemory#lasting}. Used on the connection's thread.
 */
public final class HeadMemory extends Transfers.Transfer {
    private final Transfers connection;
    private final Quota lasting;
    private final long largestBytes;
    private final Runnable stalled;

    private int length;
    private long lastingBytes;
    private Pool.@Nullable Reservation reservation;
    private @Nullable CompletableFuture<Pool.@Nullable Reservation> wait;

    /**
     * @param maxLength the limit for a head
     * @param stalled closes the connection, as its client has stopped sending
     */
    public HeadMemory(Transfers connection, int maxLength, Runnable stalled) {
        connection.super(true, null);
        this.connection = connection;
        this.lasting = connection.lasting();
        this.largestBytes = FlowLimits.headBytes(maxLength) + FlowLimits.requestBytes(FlowLimits.SMALL_BYTES);
        this.stalled = stalled;
    }

    /** Counts the head at the length that has arrived. Returns false if there is no memory for it. */
    public boolean arrived(int bytes) {
        moved(bytes - length);
        length = bytes;
        if (needsReservation() && wait == null) {
            hold(connection.tryReserve(connection.requests, largestBytes));
        }
        long more = FlowLimits.headBytes(length) - lastingBytes;
        if (reservation != null || more <= 0) {
            return true;
        }
        boolean fits = needsReservation() ? lasting.tryTakeSpare(more) : lasting.tryTake(more);
        lastingBytes += fits ? more : 0;
        return fits;
    }

    /** Whether the head is long, and has no reservation. */
    public boolean needsReservation() {
        return reservation == null && length >= FlowLimits.STREAM_WINDOW_BYTES;
    }

    /** Waits for the reservation. The result is false on timeout or after {@link #release}, and completes on the connection's thread. */
    public CompletableFuture<Boolean> reserve() {
        wait = connection.await(connection.requests, largestBytes, null);
        return wait.thenApply(granted -> {
            wait = null;
            hold(granted);
            return granted != null;
        });
    }

    public boolean isWaiting() {
        return wait != null;
    }

    private void hold(Pool.@Nullable Reservation granted) {
        if (granted != null) {
            reservation = granted;
            releaseLasting();
            open();
        }
    }

    /** Ends a head that is complete. Its request gets the reservation, so that it need not wait again. */
    public void handOver(RequestMemory request) {
        if (reservation != null) {
            request.adopt(reservation);
            reservation = null;
        }
        release();
    }

    /** Frees all memory, and leaves the queue. Idempotent. */
    public void release() {
        if (length == 0) {
            return;
        }
        length = 0;
        close();
        releaseLasting();
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
        if (wait != null) {
            wait.complete(null);
        }
    }

    private void releaseLasting() {
        lasting.release(lastingBytes);
        lastingBytes = 0;
    }

    @Override
    boolean isInTheWay() {
        return connection.requests.othersWait();
    }

    @Override
    protected void abort(Transfers.Reason reason) {
        release();
        stalled.run();
    }
}
