package io.trivet.server.http.connection;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;

/**
 * A gRPC call at a node that is partitioned from the others. The node cannot know whether the others are serving or
 * have lost power. So it serves calls that need no leader, and makes the client retry every other call at its next
 * node. Stateless.
 */
public final class LeaderlessCall {
    private static final AttachmentKey<ClientConnection> CLIENT = AttachmentKey.create(ClientConnection.class);

    private LeaderlessCall() {}

    static void mark(HttpServerExchange exchange, ClientConnection client) {
        exchange.putAttachment(CLIENT, client);
    }

    /** Whether a request is a leaderless call. */
    public static boolean is(HttpServerExchange exchange) {
        return exchange.getAttachment(CLIENT) != null;
    }

    /**
     * Refuses a call that has had no effect and has sent nothing. After GOAWAY and REFUSED_STREAM, gRPC retries it by
     * itself over another connection, even if it is a write.
     */
    public static void redirect(HttpServerExchange exchange) {
        exchange.getAttachment(CLIENT).redirect(exchange);
    }
}
