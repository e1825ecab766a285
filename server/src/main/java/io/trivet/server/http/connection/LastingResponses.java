package io.trivet.server.http.connection;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Long-lived responses, which continue until one side closes them. A stopping node closes those that are left.
 * Thread-safe.
 */
public final class LastingResponses {
    private static final AttachmentKey<LastingResponses> KEY = AttachmentKey.create(LastingResponses.class);

    private final Set<Runnable> closers = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** Must be called before an exchange may be passed to {@link #add}. */
    public void attachTo(HttpServerExchange exchange) {
        exchange.putAttachment(KEY, this);
    }

    /**
     * Registers a response until its request completes, and starts probing whether its client's machine has vanished.
     *
     * @param close closes the response; any thread may call it, more than once
     */
    public static void add(HttpServerExchange exchange, Runnable close) {
        LastingResponses all = exchange.getAttachment(KEY);
        all.closers.add(close);
        RequestEnd.then(exchange, () -> all.closers.remove(close));
        ClientConnection.of(exchange).probe();
        if (all.isStopping) {
            close.run();
        }
    }

    /** Closes all registered responses, and those that are added later. */
    public void closeAll() {
        isStopping = true;
        closers.forEach(Runnable::run);
    }
}
