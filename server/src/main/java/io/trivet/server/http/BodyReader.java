package io.trivet.server.http;

import io.trivet.server.flow.RequestMemory;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import io.undertow.server.HttpServerExchange;
import java.util.function.Consumer;

/**
 * Receives the whole body of a request, once the request has its memory reservation. Used only on the exchange's I/O thread.
 */
final class BodyReader {

    private static final byte[] NOTHING = {};

    private final UnreadBodies unread;

    BodyReader(UnreadBodies unread) {
        this.unread = unread;
    }

    /**
     * Calls exactly one of the two callbacks, possibly later; neither if the client disconnects. Undertow's call of the handler must have returned.
     *
     * @param limit the call's limit; 0 for a stream, which reads its body itself
     */
    void receive(
            HttpServerExchange exchange,
            BodyLimit limit,
            Consumer<byte[]> received,
            Consumer<ProblemException> refused) {
        boolean hasBody = !exchange.isRequestComplete();
        RequestMemory memory = Flow.memory(exchange);
        if (hasBody
                && limit.bytes() == 0) { // a stream must not wait: its unread messages would stop the whole connection
            if (memory.buffer(0, 0)) {
                received.accept(NOTHING);
            } else {
                unread.discard(exchange);
                refused.accept(BodyReception.noMemory());
            }
        } else if (hasBody && exchange.getRequestContentLength() > limit.bytes()) {
            unread.discard(exchange);
            refused.accept(ErrorResponses.tooLarge(limit.detail()));
        } else if (!hasBody && memory.tryReserve(0)) {
            received.accept(NOTHING);
        } else {
            new BodyReception(exchange, limit, unread, received, refused).start();
        }
    }
}
