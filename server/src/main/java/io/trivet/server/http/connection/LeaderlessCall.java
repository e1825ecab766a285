package io.trivet.server.http.connection;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;

/**
 * A call of gRPC at a node that is cut off from the others. The node cannot tell whether the others serve or have lost their power.
 * So it answers what needs no leader, and has the client take every other call to its next node. Stateless.
 */
public final class LeaderlessCall {
    private static final AttachmentKey<ClientConnection> CLIENT = AttachmentKey.create(ClientConnection.class);

    private LeaderlessCall() {}

    static void mark(HttpServerExchange exchange, ClientConnection client) {
        exchange.putAttachment(CLIENT, client);
    }

    /** Whether a request is one. */
    public static boolean is(HttpServerExchange exchange) {
        return exchange.getAttachment(CLIENT) != null;
    }

    /**
     * Ends a call of which nothing was done or sent. After GOAWAY and REFUSED_STREAM gRPC makes it again by itself, over another
     * connection, also if it is a write.
     */
    public static void sendOn(HttpServerExchange exchange) {
        exchange.getAttachment(CLIENT).sendOn(exchange);
    }
}
