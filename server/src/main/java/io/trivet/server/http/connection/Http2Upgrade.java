package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http2.Http2UpgradeHandler;
import io.undertow.util.Headers;
import io.undertow.util.Protocols;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients go on with HTTP/2 that ask for it by an {@code Upgrade} header (RFC 7540, 3.2). The request is handled once the client has begun
 * with HTTP/2: the JDK's HttpClient mixes up an answer of several buffers that comes before. Not after a request with a body: Undertow would
 * wait for that without a limit of time. It is answered over HTTP/1.1, as if the header were not there.
 */
public final class Http2Upgrade implements HttpHandler {
    private final HttpHandler next;

    /** @param next handles the requests, over either protocol */
    public Http2Upgrade(HttpHandler next) {
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        String protocol = exchange.getRequestHeaders().getFirst(Headers.UPGRADE);
        if (exchange.isRequestComplete() && protocol != null && !protocol.equalsIgnoreCase("websocket")) {
            Http2Source client = ClientConnection.awaitHttp2(exchange);
            new Http2UpgradeHandler(request -> handle(request, client)).handleRequest(exchange);
        } else {
            next.handleRequest(exchange);
        }
    }

    /** Undertow gives all requests of the connection from then on to this. */
    private void handle(HttpServerExchange exchange, @Nullable Http2Source client) throws Exception {
        if (client != null && !client.isHttp2() && exchange.getProtocol().equals(Protocols.HTTP_2_0)) {
            exchange.dispatch(task -> client.whenBegun(() -> Threads.execute(exchange.getIoThread(), task)), next);
        } else { // it has begun, or has asked for another protocol, or within HTTP/2
            next.handleRequest(exchange);
        }
    }
}
