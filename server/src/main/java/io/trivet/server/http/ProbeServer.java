package io.trivet.server.http;

import io.trivet.server.auth.Authenticator;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.connection.ProbeConnections;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.transport.IoThreads;
import io.undertow.UndertowOptions;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.SameThreadExecutor;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.xnio.OptionMap;
import org.xnio.StreamConnection;
import org.xnio.channels.AcceptingChannel;

/**
 * The listener of {@code http.probe_listen}: only probes and metrics, without TLS and without a token. Runs on the
 * clients' I/O threads.
 */
final class ProbeServer implements HttpHandler {
    /** The listener's limit, which includes evicted connections that their threads have yet to close. */
    private static final int MAX_ACCEPTED = 2 * ProbeConnections.MAX;

    private static final int BUFFER_BYTES = 4 << 10;

    private final ProbeConnections connections = new ProbeConnections();
    private final NodeConfig config;
    private final MetricsHandler metrics;
    private volatile RouteIndex routes;

    ProbeServer(NodeConfig config, MetricsHandler metrics, Probes probes) {
        this.config = config;
        this.metrics = metrics;
        this.routes = new RouteIndex(Routes.forProbes(probes, Rule.OPEN, metrics));
    }

    void use(Probes probes) {
        routes = new RouteIndex(Routes.forProbes(probes, Rule.OPEN, metrics));
    }

    /** Starts to listen, until the result is closed. */
    Closeable listen(IoThreads threads, NodeConfig.Address address) throws IOException {
        HttpOpenListener opened = new HttpOpenListener(
                new DefaultByteBufferPool(false, BUFFER_BYTES),
                OptionMap.builder()
                        .set(UndertowOptions.MAX_HEADER_SIZE, 4 * BUFFER_BYTES)
                        .set(UndertowOptions.MAX_ENTITY_SIZE, (long) BUFFER_BYTES)
                        .getMap());
        opened.setRootHandler(this);
        AcceptingChannel<StreamConnection> listener = threads.listen(
                new InetSocketAddress(address.host(), address.port()),
                HttpServer.socketOptions(MAX_ACCEPTED),
                connection -> {
                    connections.add(connection);
                    opened.handleEvent(connection);
                });
        listener.resumeAccepts();
        return listener;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        exchange.setPersistent(false);
        connections.setHandled(exchange, true);
        exchange.dispatch(
                SameThreadExecutor.INSTANCE,
                () -> call(exchange)
                        .exceptionally(failure -> ErrorResponses.response(failure, false))
                        .thenAcceptAsync(response -> send(exchange, response), exchange.getIoThread()));
    }

    private CompletableFuture<Response> call(HttpServerExchange exchange) {
        try {
            Route route = routes.find(exchange.getRequestMethod().toString(), exchange.getRequestPath());
            if (route == null) {
                return CompletableFuture.completedFuture(
                        Response.text(404, "this address has only /livez, /readyz, /health and /metrics"));
            }
            return route.endpoint()
                    .handle(new Request(
                            exchange,
                            Parameters.parse(exchange.getQueryString(), route.parameters()),
                            new byte[0],
                            new byte[0],
                            config.limits(),
                            Authenticator.openCall(exchange.getSourceAddress().getAddress()),
                            null));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void send(HttpServerExchange exchange, Response response) {
        connections.setHandled(exchange, false);
        exchange.setStatusCode(response.status());
        response.headers()
                .forEach((name, value) -> exchange.getResponseHeaders().put(new HttpString(name), value));
        exchange.getResponseHeaders()
                .put(Headers.CONTENT_TYPE, response.contentType())
                .put(Headers.CACHE_CONTROL, "no-store");
        exchange.getResponseSender()
                .send(ByteBuffer.wrap(((Body.Whole) Objects.requireNonNull(response.body())).bytes()));
    }
}
