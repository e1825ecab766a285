package io.trivet.server.http.websocket;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import io.undertow.websockets.core.WebSocketChannel;
import io.undertow.websockets.core.protocol.Handshake;
import io.undertow.websockets.core.protocol.version13.Hybi13Handshake;
import io.undertow.websockets.spi.AsyncWebSocketHttpServerExchange;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The request with which a client opens a WebSocket (RFC 6455, 4), and its answer. Only over HTTP/1.1. */
public final class WebSocketHandshake {
    /** A browser can set no header of a handshake but the list of subprotocols. So it names this one, and its token as the next. */
    private static final String BEARER = "Bearer";

    private static final Handshake UNDERTOW = new Hybi13Handshake(Set.of(BEARER), false);

    private WebSocketHandshake() {}

    /** Whether a request is a handshake. */
    public static boolean isAsked(HttpServerExchange exchange) {
        HeaderMap headers = exchange.getRequestHeaders();
        return exchange.getRequestMethod().equals(Methods.GET)
                && "websocket".equalsIgnoreCase(headers.getFirst(Headers.UPGRADE))
                && "13".equals(headers.getFirst(Headers.SEC_WEB_SOCKET_VERSION))
                && headers.contains(Headers.SEC_WEB_SOCKET_KEY)
                && exchange.isHttp11()
                && exchange.isRequestComplete();
    }

    /** The token among the subprotocols of a request; null without one. */
    public static @Nullable String token(HttpServerExchange exchange) {
        String protocols = exchange.getRequestHeaders().getFirst(Headers.SEC_WEB_SOCKET_PROTOCOL);
        return protocols != null && protocols.startsWith(BEARER + ",")
                ? protocols.substring(BEARER.length() + 1).strip()
                : null;
    }

    /** @param opened receives the WebSocket on the I/O thread, unless the connection ends before */
    static void answer(HttpServerExchange exchange, Consumer<WebSocketChannel> opened) {
        if (!exchange.getConnection().isOpen()) {
            return; // the request has ended with it
        }
        var request = new AsyncWebSocketHttpServerExchange(exchange, new HashSet<>());
        exchange.upgradeChannel((connection, upgraded) ->
                opened.accept(UNDERTOW.createChannel(request, connection, request.getBufferPool())));
        UNDERTOW.handshake(request);
    }
}
