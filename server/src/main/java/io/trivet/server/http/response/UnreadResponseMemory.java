package io.trivet.server.http.response;

import io.trivet.server.flow.Pool;
import io.trivet.server.flow.Transfers;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.Flow;
import io.undertow.server.HttpServerExchange;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory that one response has written and its client has not read yet. Used on the connection's I/O
 * thread.
 */
public final class UnreadResponseMemory {
    private final Pool.Account account;
    private final Transfers.Transfer transfer;
    private Pool.@Nullable Reservation reservation;

    /**
     * @param tick runs at intervals while bytes are unread
     * @param abort aborts the response when its client has stalled; null if that would free nothing
     */
    public UnreadResponseMemory(HttpServerExchange exchange, Runnable tick, @Nullable Runnable abort) {
        Transfers connection = Flow.transfers(exchange);
        this.account = connection.responses();
        this.transfer = connection.new Transfer(false, Flow.memory(exchange)) {
            @Override
            protected void tick() {
                tick.run();
            }

            @Override
            protected void abort(Transfers.Reason reason) {
                if (abort != null) {
                    ClientConnection.closeIfFull(exchange);
                    abort.run();
                }
            }
        };
    }

    /** Takes over a reservation in place of its own, so that it keeps its place in the pool. {@link #hold} must follow. */
    public void adopt(Pool.@Nullable Reservation reserved) {
        if (reserved != null) {
            release();
            reservation = reserved;
        }
    }

    private void release() {
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
    }

    /** Sets how much memory waits for the client. */
    public void hold(long bytes) {
        if (bytes == 0) {
            transfer.close();
            release();
            return;
        } else if (reservation == null) {
            reservation = account.take(bytes);
        } else {
            reservation.resize(bytes);
        }
        transfer.open();
    }

    boolean isHeld() {
        return reservation != null;
    }

    public void sent(long bytes) {
        transfer.moved(bytes);
    }
}
