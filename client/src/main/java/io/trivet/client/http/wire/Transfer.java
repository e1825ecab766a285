package io.trivet.client.http.wire;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request and its response on a connection. Used by the I/O thread, except for the methods of {@link BodyStream}. */
final class Transfer implements BodyStream {
    /** The limit for one write. The JDK copies all that a write is given to direct memory, and keeps that memory. */
    private static final int WRITE_BYTES = 128 << 10;

    private final EventLoop loop;
    private final Connection connection;
    private final Request request;
    private final ByteBuffer head;
    private final ByteBuffer body;
    private final ResponseParser parser;
    private boolean hasWriteFailed;
    private @Nullable Throwable failure;

    /** The {@link #read} that waits for bytes. */
    private @Nullable CompletableFuture<byte[]> reader;

    Transfer(EventLoop loop, Connection connection, Request request) {
        this.loop = loop;
        this.connection = connection;
        this.request = request;
        this.head = request.head();
        this.body = request.body();
        this.parser = new ResponseParser(request.isStreamed());
        request.response().whenComplete((response, failed) -> {
            if (failed instanceof CancellationException) {
                close();
            }
        });
    }

    /** Writes the next piece of the request. A node may refuse it early and close, so a failure is left for the next read to report. */
    void write(Conduit conduit) {
        try {
            conduit.write(head, body.limit(Math.min(body.capacity(), body.position() + WRITE_BYTES)));
        } catch (IOException e) {
            hasWriteFailed = true;
        }
    }

    boolean wantsToWrite() {
        return !hasWriteFailed && !isSent();
    }

    private boolean isSent() {
        return !head.hasRemaining() && body.position() == body.capacity();
    }

    boolean wantsToRead() {
        return !parser.isStreamed() || parser.body().size() == 0;
    }

    void received(ByteBuffer bytes) throws IOException {
        parser.parse(bytes);
    }

    void inputEnded(boolean mayBeTruncated) throws IOException {
        parser.endOfInput(mayBeTruncated);
    }

    boolean isComplete() {
        return parser.isComplete();
    }

    /** Whether the connection can take another request, once this transfer is complete. */
    boolean leavesConnectionUsable() {
        return isSent() && parser.isPersistent();
    }

    /** Passes on what has arrived. The bytes of a stream precede its failure. */
    void deliver() {
        HttpHeaders headers = parser.headers();
        CompletableFuture<Response> response = request.response();
        if (headers != null && parser.isStreamed()) {
            response.complete(new Response(parser.status(), headers, new byte[0], this));
            deliverPiece();
        } else if (headers != null && parser.isComplete()) {
            response.complete(
                    new Response(parser.status(), headers, parser.body().take(), null));
        } else if (failure != null) {
            response.completeExceptionally(failure);
        }
    }

    private void deliverPiece() {
        CompletableFuture<byte[]> waiting = reader;
        if (waiting != null && (parser.body().size() > 0 || parser.isComplete())) {
            reader = null;
            waiting.complete(parser.body().take());
        } else if (waiting != null && failure != null) {
            reader = null;
            waiting.completeExceptionally(failure);
        }
    }

    /** Must be called when the connection is closed. */
    void failed(Throwable cause) {
        failure = cause;
        deliver();
    }

    @Override
    public CompletableFuture<byte[]> read() {
        CompletableFuture<byte[]> piece = new CompletableFuture<>();
        loop.execute(() -> {
            reader = piece;
            deliverPiece();
            connection.resume(this);
        });
        return piece;
    }

    @Override
    public void close() {
        loop.execute(() -> connection.abort(this));
    }
}
