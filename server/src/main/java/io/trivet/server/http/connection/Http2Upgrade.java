package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.undertow.protocols.http2.Http2Channel;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.FlexBase64;
import io.undertow.util.Headers;
import java.nio.ByteBuffer;

/**
 * Upgrades to HTTP/2 the clients that ask for it with an {@code Upgrade} header (RFC 7540, 3.2). The request is handled
 * only once the client has started HTTP/2: the JDK's HttpClient garbles a response of several buffers that arrives
 * earlier. A request with a body is served over HTTP/1.1, as if the header were not there.
 */
public final class Http2Upgrade implements HttpHandler {
    private final HttpHandler next;

    /** @param next handles the requests, over either protocol */
    public Http2Upgrade(HttpHandler next) {
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        Http2Requests http2 = Http2Requests.of(exchange);
        String protocol = http2 == null ? exchange.getRequestHeaders().getFirst(Headers.UPGRADE) : null;
        String settings = protocol == null ? null : exchange.getRequestHeaders().getFirst("HTTP2-Settings");
        if (http2 != null && !http2.hasBegun()) {
            exchange.dispatch(task -> http2.whenBegun(() -> Threads.execute(exchange.getIoThread(), task)), next);
        } else if (settings != null
                && Http2Channel.CLEARTEXT_UPGRADE_STRING.equals(protocol)
                && exchange.isRequestComplete()) {
            ByteBuffer decoded = FlexBase64.decodeURL(settings);
            ClientConnection client = ClientConnection.of(exchange);
            exchange.getResponseHeaders().put(Headers.UPGRADE, protocol);
            exchange.upgradeChannel((connection, first) -> client.upgrade(connection, first, decoded));
        } else {
            next.handleRequest(exchange);
        }
    }
}
