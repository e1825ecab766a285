package io.trivet.server.http.connection;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.RequestMemory;
import io.trivet.server.flow.Transfers;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.HeaderValues;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Ties a request to flow control, from its first moment to its end. */
public final class Flow implements RequestMemory.Client {
    /** The query parameter with the client's deadline. */
    public static final String TIMEOUT = "timeout";

    private static final AttachmentKey<Flow> KEY = AttachmentKey.create(Flow.class);

    private final HttpServerExchange exchange;
    private final Supplier<@Nullable Duration> deadline;
    private final RequestMemory memory;

    private volatile @Nullable CompletableFuture<Void> departure;

    private Flow(HttpServerExchange exchange, Supplier<@Nullable Duration> deadline) {
        this.exchange = exchange;
        this.deadline = deadline;
        long headBytes = headBytes(exchange);
        this.memory = new RequestMemory(transfers(exchange), headBytes, this);
        if (headBytes > 0) {
            dropParsedParameters(exchange);
        }
        ClientConnection.of(exchange).headEnds(memory, headBytes > 0);
    }

    /**
     * Must be called before any other method of this class. {@link #exchangeCompleted} must follow.
     *
     * @param deadline supplies {@link #deadline}
     */
    public static void begin(HttpServerExchange exchange, Supplier<@Nullable Duration> deadline) {
        exchange.putAttachment(KEY, new Flow(exchange, deadline));
    }

    public static Flow of(HttpServerExchange exchange) {
        return exchange.getAttachment(KEY);
    }

    public static RequestMemory memory(HttpServerExchange exchange) {
        return of(exchange).memory;
    }

    private static long headBytes(HttpServerExchange exchange) {
        int length =
                exchange.getRequestURI().length() + exchange.getQueryString().length();
        for (HeaderValues header : exchange.getRequestHeaders()) {
            length += header.getHeaderName().length();
            for (int i = 0; i < header.size(); i++) {
                length += header.get(i).length();
            }
        }
        return FlowLimits.headBytes(length);
    }

    /**
     * Drops the parameters as Undertow has parsed them, which can take fifty times their length. Calls parse their
     * query themselves, and only {@link #TIMEOUT} is needed before that.
     */
    static void dropParsedParameters(HttpServerExchange exchange) {
        exchange.getQueryParameters().keySet().retainAll(Set.of(TIMEOUT));
        exchange.getPathParameters().clear();
    }

    public static Transfers transfers(HttpServerExchange exchange) {
        return ClientConnection.of(exchange).transfers;
    }

    /** The memory that a response with this much content needs while it waits for its client. */
    public static long responseBytes(HttpServerExchange exchange, long content) {
        return content + (ClientConnection.isHttp1(exchange) ? 0 : FlowLimits.FRAME_BUFFER_BYTES);
    }

    /**
     * Whether this much content may be written now. A connection can always send one response that fits into its
     * request's reservation.
     */
    public static boolean hasRoom(HttpServerExchange exchange, long content) {
        var account = transfers(exchange).responses();
        return (content <= FlowLimits.REQUEST_BYTES && account.isEmpty())
                || account.hasRoom(responseBytes(exchange, content));
    }

    /**
     * Whether the connection is closed, or the stream was reset. Over HTTP/1 that is noticed only after
     * {@link #workBegins}. May be called on any thread.
     */
    public boolean hasLeft() {
        ClientConnection client = ClientConnection.of(exchange);
        CompletableFuture<Void> left = departure;
        return (left != null && left.isDone())
                || !client.isOpen()
                || !(ClientConnection.isHttp1(exchange)
                        || client.streams.isResponseOpen(Http2Requests.stream(exchange)));
    }

    /** Must be called when the exchange has completed. If this node has closed the connection, no read would notice that. */
    public void exchangeCompleted() {
        memory.exchangeCompleted();
        CompletableFuture<Void> left = departure;
        if (left != null && !ClientConnection.of(exchange).isOpen()) {
            left.complete(null);
        }
    }

    /** Must be called on the I/O thread, before the endpoint. */
    public void workBegins() {
        memory.workBegins();
        if (ClientConnection.isHttp1(exchange)) {
            departure();
        }
    }

    /**
     * Starts TCP keep-alive probes, to notice soon if the client's machine vanishes. Meant for responses that may be
     * held back for long.
     */
    public void probe() {
        ClientConnection.of(exchange).probe();
    }

    @Override
    public @Nullable Duration deadline() {
        return deadline.get();
    }

    /**
     * Returns a future that completes when the client disconnects or resets the stream. Over HTTP/1 that goes unnoticed
     * if the client has not sent its whole request. Must be called on the I/O thread.
     */
    @Override
    public CompletableFuture<Void> departure() {
        CompletableFuture<Void> left = departure == null ? new CompletableFuture<>() : departure;
        departure = left;
        if (exchange.isRequestComplete() || !ClientConnection.isHttp1(exchange)) {
            DepartureMonitor.watch(exchange, () -> left.complete(null));
        }
        if (hasLeft()) {
            left.complete(null);
        }
        return left;
    }
}
