package io.trivet.server.http.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Decides when the socket of an HTTP/2 connection is read. Passes HTTP/1 through unchanged. Used by one thread at a
 * time, like every conduit.
 */
final class Http2Source extends ReadEventFilter {
    private final TurnBudget turn;
    private boolean isHttp2;

    /** Whether the connection was read since its last event. */
    private boolean isRead;

    private boolean isEventDue;

    /** @param turn the socket's budget */
    Http2Source(StreamSourceConduit next, TurnBudget turn) {
        super(next);
        this.turn = turn;
    }

    /** Treats all further input as HTTP/2. */
    void begin() {
        isHttp2 = true;
    }

    @Override
    boolean isWanted() {
        isRead = false;
        isEventDue = false;
        return true;
    }

    /**
     * Undertow reads before each frame, even if the frame is already in its buffer. Such a call costs no system call
     * here. But Undertow reads only one buffer for each event, so on a busy thread uploads would crawl. Therefore a
     * long read causes another event.
     */
    @Override
    public int read(ByteBuffer into) throws IOException {
        if (!isHttp2) {
            return next.read(into);
        } else if (isRead && into.position() > 0) {
            return 0;
        }
        isRead = true;
        int count = next.read(into);
        boolean mayHaveMore = count > into.remaining();
        if (mayHaveMore && !isEventDue && !turn.isOver() && next.isReadResumed()) {
            isEventDue = true;
            next.wakeupReads();
        }
        return count;
    }
}
