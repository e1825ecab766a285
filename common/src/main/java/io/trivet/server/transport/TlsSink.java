package io.trivet.server.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.xnio.Buffers;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSourceChannel;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.ConduitWritableByteChannel;
import org.xnio.conduits.Conduits;
import org.xnio.conduits.StreamSinkConduit;

/**
 * Encrypts what a connection sends. Thread-safe.
 *
 * <p>Bytes that a write has accepted may still be buffered here. {@link #flush} sends them, and returns whether all
 * have left.
 */
final class TlsSink extends AbstractStreamSinkConduit<StreamSinkConduit> {
    private static final ByteBuffer[] NOTHING = {TlsBuffer.EMPTY};

    private final SSLEngine engine;

    /** Encrypted bytes that the socket did not accept. */
    private final TlsRest unsent;

    private volatile boolean isClosing;

    TlsSink(StreamSinkConduit next, SSLEngine engine, TlsRest unsent) {
        super(next);
        this.engine = engine;
        this.unsent = unsent;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return (int) write(new ByteBuffer[] {from}, 0, 1);
    }

    @Override
    public synchronized long write(ByteBuffer[] from, int offset, int length) throws IOException {
        long count = 0;
        while (sendRest() && Buffers.hasRemaining(from, offset, length)) {
            ByteBuffer out = TlsBuffer.out();
            do {
                SSLEngineResult result = engine.wrap(from, offset, length, out);
                if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                    throw new ClosedChannelException();
                }
                if (result.bytesConsumed() == 0 && result.bytesProduced() == 0) {
                    throw new IOException("TLS cannot encrypt: " + result.getStatus());
                }
                count += result.bytesConsumed();
            } while (TlsBuffer.hasRoom(out) && Buffers.hasRemaining(from, offset, length));
            send(out.flip());
        }
        return count;
    }

    private boolean sendRest() throws IOException {
        while (unsent.hasRemaining()) {
            if (next.write(unsent.bytes()) == 0) {
                return false;
            }
        }
        unsent.clear();
        return true;
    }

    /** Sends this thread's buffer. Nothing may be left unsent from before. */
    private boolean send(ByteBuffer out) throws IOException {
        while (out.hasRemaining()) {
            if (next.write(out) == 0) {
                unsent.keep(out);
                return false;
            }
        }
        return true;
    }

    /** Sends TLS's own response to a received record, for example after a key update. */
    void respond(HandshakeStatus status) throws IOException {
        HandshakeStatus current = status;
        if (current == HandshakeStatus.NEED_TASK) {
            TlsHandshake.runTasks(engine);
            current = engine.getHandshakeStatus();
        }
        if (current == HandshakeStatus.NEED_WRAP) {
            sendOwn();
        }
    }

    /** Sends the engine's own pending records. Returns whether everything is sent. */
    private synchronized boolean sendOwn() throws IOException {
        if (!sendRest()) {
            return false;
        }
        ByteBuffer out = TlsBuffer.out();
        SSLEngineResult result;
        do {
            result = engine.wrap(NOTHING, 0, 1, out);
        } while (result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
                && result.bytesProduced() > 0
                && TlsBuffer.hasRoom(out));
        return send(out.flip());
    }

    @Override
    public boolean flush() throws IOException {
        synchronized (this) {
            boolean owesCloseNotify = isClosing && !engine.isOutboundDone(); // earlier data had to go first
            if (!(owesCloseNotify ? sendOwn() : sendRest())) {
                return false;
            }
        }
        if (isClosing) {
            next.terminateWrites(); // without the lock, because it may notify close listeners
        }
        return next.flush();
    }

    /** Sends close_notify, so that the peer knows that the data was not truncated. */
    @Override
    public void terminateWrites() throws IOException {
        isClosing = true;
        engine.closeOutbound();
        boolean isSent;
        try {
            isSent = sendOwn();
        } catch (IOException e) {
            isSent = true; // the connection is closed, so the peer receives nothing
        }
        if (isSent) {
            next.terminateWrites();
        }
    }

    @Override
    public boolean isWriteShutdown() {
        return isClosing || next.isWriteShutdown();
    }

    @Override
    public int writeFinal(ByteBuffer from) throws IOException {
        return Conduits.writeFinalBasic(this, from);
    }

    @Override
    public long writeFinal(ByteBuffer[] from, int offset, int length) throws IOException {
        return Conduits.writeFinalBasic(this, from, offset, length);
    }

    @Override
    public long transferFrom(FileChannel source, long position, long count) throws IOException {
        return source.transferTo(position, count, new ConduitWritableByteChannel(this));
    }

    @Override
    public long transferFrom(StreamSourceChannel source, long count, ByteBuffer through) throws IOException {
        return IoUtils.transfer(source, count, through, new ConduitWritableByteChannel(this));
    }
}
