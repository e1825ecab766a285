package io.trivet.server.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLSession;
import org.xnio.StreamConnection;

/** A blocking wait for the TLS handshake on an outgoing connection. */
final class TlsOpening implements TlsHandshake.Outcome {
    private final CompletableFuture<SSLSession> done = new CompletableFuture<>();

    private TlsOpening() {}

    /**
     * Blocks until the connection has TLS.
     *
     * @throws IOException when that fails; then the connection is closed
     */
    static SSLSession await(TlsConnections tls, StreamConnection connection, Duration limit) throws IOException {
        TlsOpening opening = new TlsOpening();
        tls.connect(connection, limit, opening);
        try {
            return opening.done.get(2 * limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("this node is stopping", e); // the I/O thread exited during the handshake
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("this node is stopping", e);
        }
    }

    @Override
    public void encrypted(StreamConnection connection, SSLSession session) {
        done.complete(session);
    }

    /** Expected only on incoming connections. */
    @Override
    public void plain(StreamConnection connection) {
        failed(connection, new IOException("the other side does not use TLS"));
    }

    @Override
    public void failed(StreamConnection connection, IOException reason) {
        done.completeExceptionally(reason);
    }
}
