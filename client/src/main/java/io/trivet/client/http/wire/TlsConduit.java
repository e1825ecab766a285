package io.trivet.client.http.wire;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/**
 * TLS on a socket. It keeps no complete record between two reads, because the selector would not report it.
 *
 * <p><b>It throws {@link SSLHandshakeException} only if the two sides cannot agree on a session</b>, as for a certificate. The server has
 * then taken no request, and a retry would fail too.
 */
final class TlsConduit implements Conduit {
    private final SocketChannel socket;
    private final SSLEngine engine;

    /** The encrypted input, ready to be filled. */
    private final ByteBuffer in;

    /** The encrypted output, ready to be written. */
    private final ByteBuffer out;

    /** Whether a record has come after the handshake. Until then, a server with TLS 1.3 may still refuse the client's certificate. */
    private boolean isAccepted;

    /** @param host the certificate must be valid for this name or address */
    TlsConduit(SocketChannel socket, SSLContext context, String host, int port) throws SSLException {
        this.socket = socket;
        engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (host.matches("(?=.*[A-Za-z])[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?")) {
            parameters.setServerNames(List.of(new SNIHostName(host))); // the engine itself sends only names with a dot
        }
        engine.setSSLParameters(parameters);
        in = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        out = ByteBuffer.allocate(in.capacity()).flip();
        engine.beginHandshake();
    }

    @Override
    public Need handshake(ByteBuffer scratch) throws IOException {
        try {
            while (flush()) {
                HandshakeStatus status = engine.getHandshakeStatus();
                if (status == HandshakeStatus.NOT_HANDSHAKING) {
                    return Need.NOTHING;
                } else if (status == HandshakeStatus.NEED_TASK) {
                    return Need.TASKS;
                } else if (status == HandshakeStatus.NEED_WRAP) {
                    wrap();
                } else if (!unwrap(scratch)) {
                    int count = socket.read(in);
                    if (count == 0) {
                        return Need.READ;
                    } else if (count < 0) {
                        throw new EOFException();
                    }
                }
            }
            return Need.WRITE;
        } catch (SSLHandshakeException e) {
            throw e;
        } catch (SSLException e) {
            throw hasForeignInput()
                    ? (SSLException) new SSLHandshakeException(e.getMessage()).initCause(e)
                    : new AbortedHandshakeException(e);
        } catch (IOException e) {
            throw closedDuringHandshake(scratch, e);
        }
    }

    /** Whether the input is of another protocol. A record begins with its content type, from 20 to 23 (RFC 8446, 5.1). */
    private boolean hasForeignInput() {
        return in.position() > 0 && (in.get(0) < 20 || in.get(0) > 23);
    }

    /** A node that refuses the client's certificate closes at once. Its alert says more than the failed write. */
    private IOException closedDuringHandshake(ByteBuffer scratch, IOException failure) {
        try {
            read(scratch);
        } catch (SSLHandshakeException alert) {
            return alert;
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return new AbortedHandshakeException(failure);
    }

    @Override
    public void runTasks() {
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    @Override
    public boolean read(ByteBuffer into) throws IOException {
        int count = 1;
        try {
            decrypt(into);
            // The engine wants room for a record even while it has only a part of it.
            while (count > 0 && into.remaining() >= 2 * in.capacity() && !engine.isInboundDone()) {
                count = socket.read(in);
                decrypt(into);
            }
        } catch (SSLHandshakeException e) {
            throw isAccepted ? new SSLException(e.getMessage(), e) : e;
        }
        return count >= 0 && !engine.isInboundDone();
    }

    @Override
    public boolean mayBeTruncated() {
        return !engine.isInboundDone();
    }

    /**
     * Decrypts all complete records, and handles the rare messages after the handshake: key updates, and renegotiations
     * of TLS 1.2.
     */
    private void decrypt(ByteBuffer into) throws IOException {
        while (unwrap(into)) {
            isAccepted = true;
            runTasks();
            while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && !engine.isInboundDone() && flush()) {
                wrap();
            }
        }
    }

    /** Returns whether there was a complete record. */
    private boolean unwrap(ByteBuffer into) throws SSLException {
        SSLEngineResult result;
        try {
            result = engine.unwrap(in.flip(), into);
        } finally {
            in.compact();
        }
        if (result.getStatus() == Status.BUFFER_OVERFLOW
                || (result.getStatus() == Status.BUFFER_UNDERFLOW && !in.hasRemaining())) {
            throw new SSLException("a TLS record is too large");
        }
        return result.bytesConsumed() > 0;
    }

    @Override
    public void write(ByteBuffer... data) throws IOException {
        while (flush() && Stream.of(data).anyMatch(ByteBuffer::hasRemaining) && wrap(data)) {
            // one record at a time
        }
    }

    /** Fills the empty buffer {@link #out} with one record. Returns whether there was one. */
    private boolean wrap(ByteBuffer... data) throws IOException {
        SSLEngineResult result;
        try {
            result = engine.wrap(data, out.clear());
        } finally {
            out.flip();
        }
        if (result.getStatus() != Status.OK && !out.hasRemaining()) {
            throw new EOFException("the connection was closed");
        }
        return out.hasRemaining();
    }

    @Override
    public boolean flush() throws IOException {
        if (out.hasRemaining()) {
            socket.write(out);
        }
        return !out.hasRemaining();
    }

    /** Sends {@code close_notify}, or the alert of a failed handshake. */
    @Override
    public void shutdown() throws IOException {
        engine.closeOutbound();
        if (flush() && wrap()) {
            flush();
        }
    }
}
