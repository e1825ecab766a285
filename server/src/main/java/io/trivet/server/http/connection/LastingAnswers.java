package io.trivet.server.http.connection;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Answers that go on until one side ends them. A node that stops ends those that are left. Thread-safe. */
public final class LastingAnswers {
    private static final AttachmentKey<LastingAnswers> KEY = AttachmentKey.create(LastingAnswers.class);

    private final Set<Runnable> ends = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** Must be called before an exchange may be passed to {@link #add}. */
    public void attachTo(HttpServerExchange exchange) {
        exchange.putAttachment(KEY, this);
    }

    /**
     * Adds an answer until its request ends, and notices from now on if its client's machine vanishes.
     *
     * @param end ends the answer; any thread may call it, more than once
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

    /** Ends all, and those that come later. */
    public void end() {
        isStopping = true;
        ends.forEach(Runnable::run);
    }
}
