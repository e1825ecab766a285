package io.trivet.client.http.wire;

import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A request to one node. It is sent at most once, and knows whether the node may have received any of it. Thread-safe. */
public final class Request {
    private enum State {
        NEW,
        SENT,
        STOPPED
    }

    private final URI node;
    private final byte[] head;
    private final byte[] body;
    private final boolean isStreamed;
    private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
    private final CompletableFuture<Response> response = new CompletableFuture<>();

    /** The pool's number for the idle connection that this request took; 0 if it took none. */
    volatile long idleNumber;

    /**
     * @param target the encoded path and query, after the node's own path
     * @param isStreamed whether the body of a 200 comes as {@link Response#stream}
     * @throws IllegalArgumentException when the target or a header has a character that HTTP does not allow there
     */
    public Request(
            URI node, String method, String target, Map<String, String> headers, byte[] body, boolean isStreamed) {
        this.node = node;
        this.body = body;
        this.isStreamed = isStreamed;
        String path = URI.create(node.toASCIIString()).getRawPath() + target;
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) <= ' ' || path.charAt(i) > '~') {
                throw new IllegalArgumentException("the URL is not percent-encoded");
            }
        }
        StringBuilder text = new StringBuilder(method).append(' ').append(path).append(" HTTP/1.1\r\n");
        header(text, "Host", Origin.of(node).hostHeader());
        header(text, "User-Agent", "trivet-java");
        if (body.length > 0 || method.equals("PUT") || method.equals("POST")) { // RFC 9110, 8.6
            header(text, "Content-Length", String.valueOf(body.length));
        }
        headers.forEach((name, value) -> header(text, name, value));
        this.head = text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The message never quotes the value, which may be a secret. */
    private static void header(StringBuilder head, String name, String value) {
        if (!isHeaderValue(value)) {
            throw new IllegalArgumentException(
                    "the header " + name + " has a control character, or one outside ISO 8859-1");
        }
        head.append(name).append(": ").append(value).append("\r\n");
    }

    /** Whether a text can be sent in a header (RFC 9110, 5.5). */
    public static boolean isHeaderValue(String text) {
        return text.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7F && c <= 0xFF));
    }

    public URI node() {
        return node;
    }

    /** Completes on the I/O thread, so its dependents must not block. */
    public CompletableFuture<Response> response() {
        return response;
    }

    /** Whether it was given an idle connection, which may have been dead by then. */
    public boolean tookIdleConnection() {
        return idleNumber > 0;
    }

    /**
     * Prevents the request from being sent from now on. Returns whether it has been sent already, wholly or in part.
     */
    public boolean stop() {
        return state.compareAndExchange(State.NEW, State.STOPPED) == State.SENT;
    }

    /** Stops the request and closes its connection, unless the response has arrived. */
    public void cancel() {
        stop();
        response.cancel(false);
    }

    /** Cancels the request, and also closes the stream of a response that has arrived. */
    public void discard() {
        cancel();
        response.thenAccept(Response::discard);
    }

    /** Must be called before the first byte is written. Returns false if the request was stopped. */
    boolean begin() {
        return state.compareAndSet(State.NEW, State.SENT);
    }

    ByteBuffer head() {
        return ByteBuffer.wrap(head);
    }

    ByteBuffer body() {
        return ByteBuffer.wrap(body);
    }

    boolean isStreamed() {
        return isStreamed;
    }
}
