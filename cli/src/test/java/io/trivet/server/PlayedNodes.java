package io.trivet.server;

import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** HTTP servers that answer as a test says, for answers that a real node gives only at rare moments. */
final class PlayedNodes implements AutoCloseable {
    private final List<Undertow> nodes = new ArrayList<>();

    /** @param status 0 to close the connection without an answer */
    record Answer(int status, String body) {}

    /** Starts one, and returns its address. */
    String start(Function<HttpServerExchange, Answer> answers) {
        Undertow node = Undertow.builder()
                .setIoThreads(1)
                .setWorkerThreads(1)
                .addHttpListener(0, "127.0.0.1", exchange -> {
                    Answer answer = answers.apply(exchange);
                    if (answer.status() == 0) {
                        exchange.getConnection().close();
                        return;
                    }
                    exchange.setStatusCode(answer.status());
                    exchange.getResponseHeaders()
                            .put(
                                    Headers.CONTENT_TYPE,
                                    answer.status() < 400 ? "application/json" : "application/problem+json");
                    exchange.getResponseSender().send(answer.body());
                })
                .build();
        node.start();
        nodes.add(node);
        InetSocketAddress address =
                (InetSocketAddress) node.getListenerInfo().get(0).getAddress();
        return "http://127.0.0.1:" + address.getPort();
    }

    @Override
    public void close() {
        nodes.forEach(Undertow::stop);
    }
}
