package io.trivet.server.http;

import io.trivet.server.http.connection.ChunkedBody;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.transport.IoThreads;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpContinue;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import java.time.Duration;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;
import org.xnio.conduits.StreamSinkConduit;

/** Discards the bodies of requests that get their response early. Used only on the exchange's I/O thread. */
final class UnreadBodies {
    /** How long a client whose body is malformed or late may take to read the response. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private final Duration timeout;

    /** @param timeout how long a client may keep sending a body that is discarded */
    UnreadBodies(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Discards a body of which nothing was read. Must be called before a response is sent that does not wait for the
     * body. If its chunks are invalid, no further request is parsed after them.
     */
    void discard(HttpServerExchange exchange) {
        ChunkedBody.decode(exchange, () -> close(exchange, LINGER));
        discardRest(exchange);
    }

    /**
     * Must be called before a response is sent that does not wait for the rest of the body. Undertow continues to read
     * after the response, and discards the rest of the body. So a client that is still sending gets the response and
     * not a reset connection (RFC 9112, 9.6). If the client is not done in time, its connection is closed. A client
     * that waits for "100 Continue" will not send the body at all. Over HTTP/2 the connection itself handles all this.
     */
    void discardRest(HttpServerExchange exchange) {
        if (exchange.isRequestComplete() || !(exchange.getConnection() instanceof HttpServerConnection)) {
            return;
        }
        if (HttpContinue.requiresContinueResponse(exchange)) {
            exchange.setPersistent(false);
            return;
        }
        if (!exchange.isPersistent()) {
            closeAfterBody(exchange);
        }
        closeAfter(exchange, timeout);
    }

    /** Closes the connection unless its client reads the response soon. */
    void closeSoon(HttpServerExchange exchange) {
        closeAfter(exchange, LINGER);
    }

    /** Closes the connection after some time, unless that is cancelled. */
    private static XnioExecutor.Key close(HttpServerExchange exchange, Duration after) {
        return IoThreads.after(exchange.getIoThread(), after, () -> IoUtils.safeClose(exchange.getConnection()));
    }

    /** Closes the connection unless the exchange completes within the given time. */
    private static void closeAfter(HttpServerExchange exchange, Duration time) {
        RequestEnd.then(exchange, close(exchange, time)::remove);
    }

    /**
     * Delays the closing of a non-persistent connection until the body has been read. Undertow would close it right
     * after the response, and the client, whose bytes then meet a closed socket, may lose the response. So Undertow
     * must see the connection as persistent, except while it writes the headers.
     */
    private static void closeAfterBody(HttpServerExchange exchange) {
        exchange.setPersistent(true);
        exchange.addResponseWrapper((factory, responding) -> {
            responding.getResponseHeaders().put(Headers.CONNECTION, "close");
            responding.setPersistent(false);
            StreamSinkConduit sink = factory.create();
            responding.setPersistent(true);
            return sink;
        });
        exchange.addExchangeCompleteListener((done, next) -> {
            done.setPersistent(false);
            next.proceed();
        });
    }
}
