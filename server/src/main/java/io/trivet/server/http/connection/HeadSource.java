package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.flow.HeadMemory;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HeadParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Counts an HTTP/1 request head while it arrives, and does not read the connection while the head waits for memory. That time does not
 * count toward the client's timeout. Everything else passes unchanged. Used on the I/O thread while a head is unfinished.
 */
final class HeadSource extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private static final Logger LOG = LoggerFactory.getLogger(HeadSource.class);

    private static final byte[] OVERLOADED = RawProblems.unavailable("""
            {"type":"urn:trivet:problem:overloaded","title":"The node is overloaded","status":503,"detail":"too many long URLs and headers \
            are arriving at this node","code":"overloaded","outcome":"not_applied"}
            """);

    private final StreamConnection connection;
    private final HeadMemory head;

    /** Null until the first read, which is that of a head. */
    private @Nullable HeadParser parser;

    private boolean releasesAtClose;

    HeadSource(StreamConnection connection, HeadMemory head) {
        super(connection.getSourceChannel().getConduit());
        this.connection = connection;
        this.head = head;
    }

    private HeadParser parser() {
        if (parser == null) {
            parser = new HeadParser(
                    Objects.requireNonNull(connection.getSourceChannel().getReadListener()));
        }
        return parser;
    }

    /** Undertow reads heads only through this method, and reads again at once if a head is incomplete. */
    @Override
    public int read(ByteBuffer into) throws IOException {
        HttpServerExchange unfinished = parser().unfinished();
        if (unfinished == null) {
            return next.read(into);
        }
        if (!releasesAtClose) {
            releasesAtClose = true;
            unfinished
                    .getConnection()
                    .addCloseListener(closed -> Threads.execute(connection.getIoThread(), head::release));
        }
        Flow.dropParsedParameters(unfinished);
        if (!head.arrived(parser().length())) {
            refuse();
            return -1;
        } else if (head.needsReservation() && !head.isWaiting()) {
            head.reserve().thenAccept(this::waitEnded);
        }
        return head.isWaiting() || !connection.isOpen() ? 0 : next.read(into);
    }

    /** Undertow calls this after a read that has returned nothing, and has started its timeout by then. */
    @Override
    public void resumeReads() {
        if (head.isWaiting()) {
            parser().stopTimeout();
            next.suspendReads();
        } else {
            next.resumeReads();
        }
    }

    private void waitEnded(boolean isGranted) {
        if (isGranted) {
            parser().startTimeout();
            TurnBudget.afterPoll(
                    next::wakeupReads); // this head's end grants the next, and no socket would be polled meanwhile
        } else {
            refuse();
        }
    }

    /** Must be called after a long head. */
    void trimBuffers() {
        parser().trimBuffers();
    }

    /** Responds with 503, as far as the socket accepts it, and closes the connection. */
    void refuse() {
        try {
            connection.getSinkChannel().write(ByteBuffer.wrap(OVERLOADED));
            connection.getSinkChannel().flush();
        } catch (IOException e) {
            LOG.debug("a client has left", e);
        }
        IoUtils.safeClose(connection);
    }
}
