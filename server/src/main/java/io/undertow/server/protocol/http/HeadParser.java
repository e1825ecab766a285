package io.undertow.server.protocol.http;

import io.undertow.protocols.http2.Internals;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.ParseTimeoutUpdater;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.xnio.ChannelListener;

/**
 * All that Trivet uses of the internals of Undertow's HTTP/1: the parser of one connection's request heads. Like {@link Internals}, it is in
 * Undertow's package, and fails to load if an upgrade has moved a member. Used on the connection's I/O thread.
 */
@NullMarked
public final class HeadParser {
    private static final VarHandle EXCHANGE = Internals.field(HttpReadListener.class, "httpServerExchange");
    private static final VarHandle LENGTH = Internals.field(HttpReadListener.class, "read");
    private static final VarHandle STATE = Internals.field(HttpReadListener.class, "state");
    private static final VarHandle TIMEOUT = Internals.field(HttpReadListener.class, "parseTimeoutUpdater");

    private final HttpReadListener listener;

    /** @param listener the read listener of a connection that Undertow has just opened */
    public HeadParser(ChannelListener<?> listener) {
        this.listener = (HttpReadListener) listener;
    }

    /** Loads this class, which checks that Undertow's internals are as expected. */
    public static void check() {}

    /** The request whose head has begun and is incomplete; null if there is none. */
    public @Nullable HttpServerExchange unfinished() {
        return (HttpServerExchange) EXCHANGE.get(listener);
    }

    /** How many bytes of the {@link #unfinished} head have arrived. */
    public int length() {
        return (int) LENGTH.get(listener);
    }

    /** Frees the parser's buffers, which would stay as large as the longest head. */
    public void trimBuffers() {
        RequestState state = (RequestState) STATE.get(listener);
        state.parsedData.trimToSize();
        state.decodedData.trimToSize();
        state.canonicalPath.trimToSize();
    }

    /** Starts the timeout for the unfinished head anew. The listener must have one. */
    public void startTimeout() {
        ((ParseTimeoutUpdater) TIMEOUT.get(listener)).failedParse();
    }

    public void stopTimeout() {
        ((ParseTimeoutUpdater) TIMEOUT.get(listener)).requestStarted();
    }
}
