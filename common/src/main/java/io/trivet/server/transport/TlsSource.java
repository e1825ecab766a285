package io.trivet.server.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import org.xnio.Buffers;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitReadableByteChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Decrypts what a connection receives. Thread-safe.
 *
 * <p>A record is decrypted as a whole, so there may be something to read when nothing more arrives. Then this class
 * raises a read event itself, if reads are resumed.
 */
final class TlsSource extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private final SSLEngine engine;
    private final TlsSink sink;

    /** Encrypted bytes that were not read yet, or that are an incomplete record. */
    private final TlsRest received;

    /** Decrypted bytes that were not read yet. */
    private final TlsRest decrypted;

    /** Whether the end of the stream was reached. */
    private boolean isAtEof;

    /** Whether there may be data, or the end of the stream, to report without a socket event. */
    private volatile boolean hasMore;

    private final AtomicBoolean isEventDue = new AtomicBoolean();

    /**
     * @param sink sends TLS's own responses
     * @param received the bytes that arrived after the handshake
     */
    TlsSource(StreamSourceConduit next, SSLEngine engine, TlsSink sink, TlsRest received, TlsRest decrypted) {
        super(next);
        this.engine = engine;
        this.sink = sink;
        this.received = received;
        this.decrypted = decrypted;
        this.hasMore = received.hasRemaining();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int count = decrypt(into);
        if (count < 0) {
            next.terminateReads(); // without the lock, because it may notify close listeners
        }
        causeEvent();
        return count;
    }

    private synchronized int decrypt(ByteBuffer into) throws IOException {
        int before = into.position();
        ByteBuffer in = TlsBuffer.in(received.bytes());
        try {
            boolean continues = !isAtEof;
            while (continues && into.hasRemaining()) {
                continues = decrypted.hasRemaining() ? moveDecrypted(into) : decryptRecord(in, into, before);
            }
            hasMore = isAtEof || (continues && (decrypted.hasRemaining() || in.hasRemaining()));
        } finally {
            received.keep(in);
        }
        int count = into.position() - before;
        if (count > 0 || !isAtEof) {
            return count;
        }
        hasMore = false;
        return -1;
    }

    private boolean moveDecrypted(ByteBuffer into) {
        Buffers.copy(into, decrypted.bytes());
        if (!decrypted.hasRemaining()) {
            decrypted.clear();
        }
        return true;
    }

    /** Decrypts one record. Returns false when there is nothing more to decrypt until the next socket event. */
    private boolean decryptRecord(ByteBuffer in, ByteBuffer into, int before) throws IOException {
        SSLEngineResult result = engine.unwrap(in, into);
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
            ByteBuffer whole = TlsBuffer.out();
            result = engine.unwrap(in, whole);
            Buffers.copy(into, whole.flip());
            decrypted.keep(whole);
        }
        return switch (result.getStatus()) {
            case OK -> {
                sink.respond(result.getHandshakeStatus());
                yield true;
            }
            // A reader that gets something reads again, or waits for the next event.
            case BUFFER_UNDERFLOW -> into.position() == before && receive(in, into.remaining());
            case BUFFER_OVERFLOW -> throw new IOException("a TLS record is longer than allowed");
            case CLOSED -> {
                isAtEof = true;
                yield false;
            }
        };
    }

    private boolean receive(ByteBuffer in, int room) throws IOException {
        int count = TlsBuffer.fill(in, next, room);
        isAtEof = count < 0;
        return count > 0;
    }

    /** Notifies the connection's owner, through the I/O thread, that there is more to read. */
    private void causeEvent() {
        if (hasMore && next.isReadResumed() && !isEventDue.getAndSet(true)) {
            try {
                next.getReadThread().execute(this::repeatEvent);
            } catch (RejectedExecutionException e) {
                return; // the thread is shutting down, which closes the connection
            }
        }
    }

    private void repeatEvent() {
        isEventDue.set(false);
        if (hasMore && next.isReadResumed()) {
            next.wakeupReads();
        }
    }

    @Override
    public void resumeReads() {
        next.resumeReads();
        causeEvent();
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        long total = 0;
        for (int i = offset; i < offset + length; i++) {
            if (into[i].hasRemaining()) {
                int count = read(into[i]);
                if (count < 0) {
                    return total == 0 ? -1 : total;
                }
                total += count;
                if (into[i].hasRemaining()) {
                    return total;
                }
            }
        }
        return total;
    }

    @Override
    public long transferTo(long position, long count, FileChannel target) throws IOException {
        return target.transferFrom(new ConduitReadableByteChannel(this), position, count);
    }

    @Override
    public long transferTo(long count, ByteBuffer through, StreamSinkChannel target) throws IOException {
        return IoUtils.transfer(new ConduitReadableByteChannel(this), count, through, target);
    }

    @Override
    public void awaitReadable() throws IOException {
        if (!hasMore) {
            next.awaitReadable();
        }
    }

    @Override
    public void awaitReadable(long time, TimeUnit unit) throws IOException {
        if (!hasMore) {
            next.awaitReadable(time, unit);
        }
    }
}
