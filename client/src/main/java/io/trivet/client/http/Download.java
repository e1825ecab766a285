package io.trivet.client.http;

import io.trivet.client.http.wire.BodyStream;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Passes a streamed body to a sink, on a callback thread. While the sink is busy, memory holds one more piece, and the node waits. */
public final class Download {
    private final Transport transport;
    private final BodyStream body;
    private final Duration timeout;
    private final Sink sink;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /** Receives the pieces in order. It may block. */
    @FunctionalInterface
    public interface Sink {
        void accept(byte[] piece) throws IOException;
    }

    private Download(Transport transport, BodyStream body, Duration timeout, Sink sink) {
        this.transport = transport;
        this.body = body;
        this.timeout = timeout;
        this.sink = sink;
    }

    /**
     * @param timeout how long the node may send nothing
     * @return completes once the sink has taken the whole body. Cancelling it closes the connection, and so does closing the client
     */
    public static CompletableFuture<Void> start(Transport transport, BodyStream body, Duration timeout, Sink sink) {
        Download download = new Download(transport, body, timeout, sink);
        Runnable deregister = transport.atClose(() -> download.end.cancel(false));
        download.end.whenComplete((done, failure) -> {
            deregister.run();
            body.close();
        });
        download.read();
        return download.end;
    }

    private void read() {
        CompletableFuture<byte[]> next = body.read();
        Future<?> timer = transport.after(
                timeout, () -> next.completeExceptionally(new HttpTimeoutException("the node has gone silent")));
        next.whenComplete((piece, failure) -> {
            timer.cancel(false);
            if (failure != null) {
                transport.run(() -> end.completeExceptionally(failure));
            } else if (piece.length == 0) {
                transport.run(() -> end.complete(null));
            } else {
                transport.callbacks().execute(() -> accept(piece));
            }
        });
    }

    private void accept(byte[] piece) {
        try {
            if (!end.isDone()) {
                sink.accept(piece);
                read();
            }
        } catch (IOException | RuntimeException | Error e) {
            end.completeExceptionally(e);
        }
    }
}
