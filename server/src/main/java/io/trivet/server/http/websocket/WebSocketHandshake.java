package io.trivet.server.http.websocket;

import io.trivet.server.http.message.Response;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import io.undertow.websockets.core.WebSocketChannel;
import io.undertow.websockets.core.protocol.Handshake;
import io.undertow.websockets.core.protocol.version13.Hybi13Handshake;
import io.undertow.websockets.spi.AsyncWebSocketHttpServerExchange;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The request with which a client opens a WebSocket (RFC 6455, 4), and its response. Only over HTTP/1.1. */
public final class WebSocketHandshake {
    /**
     * The subprotocol that announces a token. A browser can set no header of a handshake except the list of
     * subprotocols, so it lists this one, followed by its token.
     */
    private static final String BEARER = "Bearer";

    private static final String VERSION = "13";
    private static final Handshake UNDERTOW = new Hybi13Handshake(Set.of(BEARER), false);

    private WebSocketHandshake() {}

    /** Whether a request is a handshake. */
    public static boolean isHandshake(HttpServerExchange exchange) {
        return isOfAnyVersion(exchange)
                && hasVersion(exchange)
                && exchange.getRequestHeaders().contains(Headers.SEC_WEB_SOCKET_KEY);
    }

    /** Whether a request is a handshake for another WebSocket version, or names none. */
    public static boolean isOfOtherVersion(HttpServerExchange exchange) {
        return isOfAnyVersion(exchange) && !hasVersion(exchange);
    }

    private static boolean isOfAnyVersion(HttpServerExchange exchange) {
        return exchange.getRequestMethod().equals(Methods.GET)
                && "websocket".equalsIgnoreCase(exchange.getRequestHeaders().getFirst(Headers.UPGRADE))
                && exchange.isHttp11()
                && exchange.isRequestComplete();
    }

    private static boolean hasVersion(HttpServerExchange exchange) {
        return VERSION.equals(exchange.getRequestHeaders().getFirst(Headers.SEC_WEB_SOCKET_VERSION));
    }

    /** The response that names the version that this node speaks, so that the client can retry (RFC 6455, 4.4). */
    public static Response otherVersion() {
        return new Response(
                426,
                Map.of(Headers.SEC_WEB_SOCKET_VERSION_STRING, VERSION, Headers.UPGRADE_STRING, "websocket"),
                "text/plain; charset=utf-8",
                ("this node speaks version " + VERSION + " of WebSocket\n").getBytes(StandardCharsets.UTF_8));
    }

    /** The token among the subprotocols of a request; null without one. */
    public static @Nullable String token(HttpServerExchange exchange) {
        String protocols = exchange.getRequestHeaders().getFirst(Headers.SEC_WEB_SOCKET_PROTOCOL);
        return protocols != null && protocols.startsWith(BEARER + ",")
                ? protocols.substring(BEARER.length() + 1).strip()
                : null;
    }

    /** @param opened receives the WebSocket on the I/O thread, unless the connection closes first */
    static void accept(HttpServerExchange exchange, Consumer<WebSocketChannel> opened) {
        if (!exchange.getConnection().isOpen()) {
            return; // the request has ended with its connection
        }
        var request = new AsyncWebSocketHttpServerExchange(exchange, new HashSet<>());
        exchange.upgradeChannel((connection, upgraded) ->
                opened.accept(UNDERTOW.createChannel(request, connection, request.getBufferPool())));
        UNDERTOW.handshake(request);
    }
}
