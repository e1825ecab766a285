package io.trivet.server.http.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * A client's socket, which reports nothing to read once its {@link TurnBudget} is over. It is below TLS and HTTP, so one
 * budget ends the loops of all layers. The next poll reports what is left. Used by the I/O thread.
 */
final class SocketSource extends AbstractStreamSourceConduit<StreamSourceConduit> {
    final TurnBudget turn = new TurnBudget();

    /** What has happened since the last {@link #isBehind}. */
    private boolean wasCutShort;

    private boolean wasEmptied;

    private SocketSource(StreamSourceConduit next) {
        super(next);
    }

    /** Must be called before anything is read. */
    static SocketSource of(StreamConnection connection) {
        ConduitStreamSourceChannel channel = connection.getSourceChannel();
        SocketSource source = new SocketSource(channel.getConduit());
        channel.setConduit(source);
        return source;
    }

    /** Whether the socket has had unread data all the time since the last call. */
    boolean isBehind() {
        boolean isBehind = wasCutShort && !wasEmptied;
        wasCutShort = false;
        wasEmptied = false;
        return isBehind;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (!getReadThread()
                .equals(Thread.currentThread())) { // Undertow drops the rest of a body on the thread that responds
            return next.read(into);
        } else if (turn.isOver()) {
            wasCutShort = true;
            return 0;
        }
        int count = next.read(into);
        wasEmptied |= into.hasRemaining();
        turn.spend(Math.max(count, 0));
        return count;
    }
}
