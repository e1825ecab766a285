package io.trivet.server.http.connection;

import io.undertow.server.HttpServerExchange;

/** The end of a request: when its response completes or, if it has opened a WebSocket, when its connection closes. */
public final class RequestEnd {
    private RequestEnd() {}

    /** Runs a task once, when a request ends. The task must not block or throw. */
    public static void then(HttpServerExchange exchange, Runnable task) {
        exchange.addExchangeCompleteListener((done, next) -> {
            if (done.isUpgrade() && done.getConnection().isOpen()) {
                done.getConnection().addCloseListener(closed -> task.run());
            } else {
                task.run();
            }
            next.proceed();
        });
    }
}
