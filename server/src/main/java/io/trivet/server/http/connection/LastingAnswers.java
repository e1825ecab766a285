package io.trivet.server.http.connection;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Long-lived responses, which continue until one side closes them. A stopping node closes those that are left.
 * Thread-safe.
 */
public final class LastingAnswers {
    private static final AttachmentKey<LastingAnswers> KEY = AttachmentKey.create(LastingAnswers.class);

    private final Set<Runnable> ends = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** Must be called before an exchange may be passed to {@link #add}. */
    public void attachTo(HttpServerExchange exchange) {
        exchange.putAttachment(KEY, this);
    }

    /**
     * Registers a response until its request completes, and starts probing whether its client's machine has vanished.
     *
     * @param end closes the response; any thread may call it, more than once
     */
    public static void add(HttpServerExchange exchange, Runnable end) {
        LastingAnswers all = exchange.getAttachment(KEY);
        all.ends.add(end);
        RequestEnd.then(exchange, () -> all.ends.remove(end));
        ClientConnection.of(exchange).probe();
        if (all.isStopping) {
            end.run();
        }
    }

    /** Closes all registered responses, and those that are added later. */
    public void end() {
        isStopping = true;
        ends.forEach(Runnable::run);
    }
}
