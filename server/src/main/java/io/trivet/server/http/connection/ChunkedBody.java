package io.trivet.server.http.connection;

import io.undertow.conduits.ReadDataStreamSourceConduit;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.Headers;
import io.undertow.util.ImmediatePooledByteBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitReadableByteChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Decodes a chunked HTTP/1.1 body (RFC 9112, 7.1). Undertow's decoder treats a malformed size as 0, and what came
 * before it as the whole body.
 */
public final class ChunkedBody extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private static final int MAX_SIZE_DIGITS = 15;

    private final HttpServerExchange exchange;
    private final Runnable malformed;
    private State state = State.SIZE;
    private int digits;
    private long left;
    private boolean isLineEmpty;
    private boolean isTerminated;

    private enum State {
        /** In the hexadecimal size of a chunk. */
        SIZE,
        /** After the size, where there may be extensions. */
        EXTENSION,
        DATA,
        /** In the line break between a chunk's data and the next size. */
        DATA_END,
        TRAILERS,
        ENDED,
        /** After a syntax error. All further input is dropped. */
        MALFORMED
    }

    private ChunkedBody(StreamSourceConduit next, HttpServerExchange exchange, Runnable malformed) {
        super(next);
        this.exchange = exchange;
        this.malformed = malformed;
    }

    /**
     * Installs this decoder if the request's body is chunked. Must be called before any of the body is read.
     *
     * @param malformed runs on the I/O thread if the body turns out to be invalid; no more of it is read then
     */
    public static void decode(HttpServerExchange exchange, Runnable malformed) {
        if (exchange.getConnection() instanceof HttpServerConnection http1
                && exchange.getRequestHeaders().contains(Headers.TRANSFER_ENCODING)) {
            StreamSourceConduit bytes = new ReadDataStreamSourceConduit(http1.getOriginalSourceConduit(), http1);
            http1.getChannel().getSourceChannel().setConduit(new ChunkedBody(bytes, exchange, malformed));
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int start = into.position();
        while (into.hasRemaining() && into.position() == start && state != State.ENDED) {
            int count = next.read(into);
            if (count < 0) {
                throw new ClosedChannelException();
            } else if (count == 0) {
                return 0;
            }
            decode(into, start);
        }
        int decoded = into.position() - start;
        if (decoded > 0 || state != State.ENDED) {
            return decoded;
        }
        if (!isTerminated) {
            isTerminated = true;
            Connectors.terminateRequest(exchange);
        }
        return -1;
    }

    /** Strips the chunk framing from what was read, and pushes back the bytes that follow the body. */
    private void decode(ByteBuffer into, int start) {
        int end = into.position();
        int kept = start;
        int at = start;
        while (at < end && state != State.ENDED) {
            if (state == State.DATA) {
                int count = (int) Math.min(left, end - at);
                into.put(kept, into, at, count);
                kept += count;
                at += count;
                left -= count;
                if (left == 0) {
                    state = State.DATA_END;
                }
            } else {
                step(into.get(at));
                at++;
            }
        }
        if (at < end) {
            ByteBuffer rest = ByteBuffer.allocate(end - at).put(0, into, at, end - at);
            ((HttpServerConnection) exchange.getConnection()).ungetRequestBytes(new ImmediatePooledByteBuffer(rest));
        }
        into.position(kept);
    }

    private void step(byte b) {
        switch (state) {
            case SIZE -> size(b);
            case EXTENSION -> {
                if (b == '\n') {
                    state = left == 0 ? State.TRAILERS : State.DATA;
                    isLineEmpty = true;
                }
            }
            case DATA_END -> {
                if (b == '\n') {
                    state = State.SIZE;
                    digits = 0;
                } else if (b != '\r') {
                    fail();
                }
            }
            case TRAILERS -> {
                if (b == '\n') {
                    state = isLineEmpty ? State.ENDED : State.TRAILERS;
                    isLineEmpty = true;
                } else if (b != '\r') {
                    isLineEmpty = false;
                }
            }
            case DATA, ENDED, MALFORMED -> {
                // nothing is expected
            }
        }
    }

    private void size(byte b) {
        int digit = Character.digit(b, 16);
        if (digit >= 0 && digits < MAX_SIZE_DIGITS) {
            left = (left << 4) | digit;
            digits++;
        } else if (digits > 0 && (b == '\r' || b == '\n' || b == ';' || b == ' ' || b == '\t')) {
            state = State.EXTENSION;
            step(b);
        } else {
            fail();
        }
    }

    private void fail() {
        state = State.MALFORMED;
        exchange.getIoThread().execute(malformed);
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        for (int i = offset; i < offset + length; i++) {
            if (into[i].hasRemaining()) {
                return read(into[i]);
            }
        }
        return 0;
    }

    @Override
    public long transferTo(long position, long count, FileChannel target) throws IOException {
        return target.transferFrom(new ConduitReadableByteChannel(this), position, count);
    }

    @Override
    public long transferTo(long count, ByteBuffer through, StreamSinkChannel target) throws IOException {
        return IoUtils.transfer(new ConduitReadableByteChannel(this), count, through, target);
    }
}
