package io.trivet.server.http.response;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.DepartureMonitor;
import io.trivet.server.http.connection.RequestEnd;
import io.undertow.server.HttpServerExchange;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the messages of a source as the body of a response. Short messages are batched. */
public final class MessageSender extends Sender implements ResponseWriter.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(MessageSender.class);

    /** Null until the first message, because until then a failure can still set the HTTP status. */
    private @Nullable ResponseWriter writer;

    private boolean isClosed;

    public MessageSender(HttpServerExchange exchange, ResponseLimits limits, Source source) {
        super(exchange, limits, source);
    }

    @Override
    public void start() {
        RequestEnd.then(exchange, () -> execute(this::ended));
        execute(() -> {
            DepartureMonitor.watch(exchange, this::abort);
            send();
        });
    }

    @Override
    public void onWritable() {
        send();
    }

    @Override
    protected void send() {
        if (isClosed || exchange.isResponseComplete()) { // the client may have disconnected
            ended();
            return;
        }
        try {
            if (writer == null || writer.writeRest()) {
                sendMessages();
            }
        } catch (RuntimeException e) {
            LOG.debug("a response was aborted", e);
            abort();
        } finally {
            endReservation();
        }
    }

    /** Sends until the source has no message, or the client accepts no more. */
    private void sendMessages() {
        int sent = 0;
        while (true) {
            if (source.hasEnded()) {
                writer().end();
                return;
            } else if (sent >= FlowLimits.SMALL_BYTES) { // yield to the thread's other streams
                writer().awaitClient();
                return;
            }
            // Even the shortest message needs HTTP/2 buffers, unless the stream has them already.
            byte[] next = (writer != null && writer.hasBuffers()) || reserve(0) ? source.next() : null;
            if (next == null) {
                if (writer != null) {
                    writer.flush();
                }
                return;
            }
            ResponseWriter begun = writer(); // before the source is asked again: from here on the status is fixed
            byte[] message = isShort(next.length) ? batch(next) : next;

            sent += message.length;
            begun.adopt(handOverReservation());
            if (!begun.write(ByteBuffer.wrap(message))) {
                return;
            }
        }
    }

    private ResponseWriter writer() {
        if (writer == null) {
            writer = new ResponseWriter(exchange, limits, ResponseWriter.ANY_RATE, this);
        }
        return writer;
    }

    private boolean isShort(int bytes) {
        return bytes < FlowLimits.REQUEST_BYTES && !source.hasEnded();
    }

    /** Appends the following messages to the first, until the batch is no longer short. */
    private byte[] batch(byte[] first) {
        byte[] another = source.next();
        if (another == null) {
            return first;
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream(2 * FlowLimits.REQUEST_BYTES);
        all.writeBytes(first);
        while (another != null) {
            all.writeBytes(another);
            another = isShort(all.size()) ? source.next() : null;
        }
        return all.toByteArray();
    }

    @Override
    public void abort() {
        if (writer != null) {
            writer.abort();
        } else if (!isClosed) {
            ended();
            ClientConnection.abortResponse(exchange, null);
        }
    }

    @Override
    public void ended() {
        if (!isClosed) {
            isClosed = true;
            cancelReservation();
            if (writer != null) {
                writer.close();
            }
            source.closed();
        }
    }
}
