package io.trivet.server.transport;

import io.trivet.server.concurrent.Scheduler;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.ConduitStreamSourceChannel;

/**
 * A connection that carries messages, each in a frame: the number of the call, the message's type, the length of its
 * body, a checksum of all of it (CRC-32C), and the body. The side that opened the connection first sends a frame that
 * identifies the protocol. Anything invalid closes the connection.
 *
 * <p>Thread-safe, and nothing blocks: a message is written on the sender's thread, and what the socket does not accept
 * is written later, by the connection's I/O thread. That thread also delivers the messages that arrive.
 */
final class FrameConnection {
    private static final Logger LOG = LoggerFactory.getLogger(FrameConnection.class);

    private static final long PROTOCOL = 0x5452495645540001L; // "TRIVET", version 1

    /** The call number of a message that needs no response. */
    static final long NO_CALL = 0;

    private static final int SUMMED_BYTES = Long.BYTES + Byte.BYTES + Integer.BYTES;
    private static final int HEADER_BYTES = SUMMED_BYTES + Integer.BYTES;

    /**
     * The maximum body size, above that of any message: a log entry has 256 KiB plus one value, and a part of a
     * snapshot 1 MiB.
     */
    private static final int MAX_BODY = 256 << 20;

    /** The buffer for a body grows as its bytes arrive, whatever length the header claims. */
    private static final int FIRST_BODY_BUFFER = 1 << 20;

    private static final int READ_BYTES = 64 << 10;

    /** How much is read before other sockets get their turn. Thousands of clients may share the thread, and all wait for these messages. */
    private static final int TURN_BYTES = 4 << 20;
    /** The maximum size of one write. The JVM copies each write to a direct buffer, which it keeps per thread. */
    private static final int WRITE_BYTES = 256 << 10;

    private static final long KEEPS_UP_BYTES = 16 << 20;
    private static final long MAX_WAITING_BYTES = 64 << 20;

    /** Receives the messages. Must not block. */
    interface Receiver {
        /** The side that opened the connection has named this protocol. Called on the connection's I/O thread. */
        default void identified() {}

        /** A part of a message has arrived. Called on the connection's I/O thread. */
        default void receiving() {}

        /** A message has arrived. Called on the connection's I/O thread. */
        void received(long call, Message message);

        /** The connection is closed. Called once, on any thread. */
        void closed();
    }

    private final Scheduler scheduler;
    private final IoThreads threads;
    private final StreamConnection connection;
    private final ConduitStreamSourceChannel source;
    private final ConduitStreamSinkChannel sink;
    private final Receiver receiver;

    private final ByteBuffer in = ByteBuffer.allocateDirect(READ_BYTES);
    private final boolean opened;
    private boolean identified;
    private volatile boolean hasReceived;

    /** This and the next fields hold the state of the frame that is being received. */
    private final CRC32C sum = new CRC32C();

    private byte @Nullable [] body;
    private int filled;
    private int length;
    private int checksum;
    private long call;
    private int type;

    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();
    private volatile long waitingBytes;
    private volatile long activeAt;

    private FrameConnection(
            Scheduler scheduler, IoThreads threads, StreamConnection connection, boolean opened, Receiver receiver) {
        this.scheduler = scheduler;
        this.threads = threads;
        this.connection = connection;
        this.source = connection.getSourceChannel();
        this.sink = connection.getSinkChannel();
        this.opened = opened;
        this.identified = opened;
        this.receiver = receiver;
        this.activeAt = scheduler.nanoTime();
        connection.setCloseListener(closed -> closed());
        sink.setWriteListener(writable -> writeWaiting());
        source.setReadListener(readable -> read());
    }

    /** A connection that this node has opened. Nothing is received before {@link #start}. */
    static FrameConnection opened(
            Scheduler scheduler, IoThreads threads, StreamConnection connection, Receiver receiver) throws IOException {
        FrameConnection opened = new FrameConnection(scheduler, threads, connection, true, receiver);
        try {
            opened.send(PROTOCOL, Message.HELLO);
        } catch (IOException e) {
            opened.close();
            throw e;
        }
        return opened;
    }

    /** A connection that another node has opened. Nothing is received before {@link #start}. */
    static FrameConnection accepted(
            Scheduler scheduler, IoThreads threads, StreamConnection connection, Receiver receiver) {
        return new FrameConnection(scheduler, threads, connection, false, receiver);
    }

    /** Starts to receive; must be called once. */
    void start() {
        source.resumeReads();
    }

    boolean isOpen() {
        return connection.isOpen();
    }

    /** Whether the peer receives messages about as fast as they are sent. */
    boolean keepsUp() {
        return waitingBytes <= KEEPS_UP_BYTES;
    }

    /** Whether a message has arrived. Until then the peer may be any program. */
    boolean hasReceived() {
        return hasReceived;
    }

    void close() {
        IoUtils.safeClose(connection);
    }

    private void closed() {
        synchronized (waiting) {
            waiting.clear();
            waitingBytes = 0;
        }
        receiver.closed();
    }

    /** Runs a task on the I/O thread after a delay, unless the thread is shutting down, which closes the connection. */
    void later(Duration time, Runnable task) {
        IoThreads.after(connection.getIoThread(), time, task);
    }

    /** The nanoseconds since the peer last sent a byte, or accepted one that was queued. */
    long silentNanos() {
        return scheduler.nanoTime() - activeAt;
    }

    /**
     * Reads and writes now; must run on the I/O thread. That thread polls no socket while it has tasks.
     *
     * @return since when the peer has been {@linkplain #silentNanos silent}, by {@link Scheduler#nanoTime}
     */
    long poll() {
        read();
        writeWaiting();
        return activeAt;
    }

    /**
     * Sends a message.
     *
     * @param call lets the requester match the response to its request
     * @throws IOException when the connection is closed or must be closed; the message may have arrived nevertheless
     */
    void send(long call, Message message) throws IOException {
        threads.requireConnected();
        ByteBuffer head = frame(call, message);
        ByteBuffer tail = message.tail().duplicate();
        synchronized (waiting) {
            if (!connection.isOpen()) {
                throw new ClosedChannelException();
            }
            if (waiting.isEmpty()) {
                write(head, tail);
            }
            if (!head.hasRemaining() && !tail.hasRemaining()) {
                if (!sink.flush()) {
                    sink.resumeWrites();
                }
                return;
            }
            if (waitingBytes > MAX_WAITING_BYTES) {
                throw new IOException("the other side takes nothing");
            }
            waiting.add(head);
            waiting.add(tail);
            waitingBytes += (long) head.remaining() + tail.remaining();
            sink.resumeWrites();
        }
    }

    /**
     * The bytes with which a new connection identifies its protocol, and requests a {@link Message#HELLO} for a call.
     */
    static byte[] greeting(long call) {
        return ByteBuffer.allocate(2 * HEADER_BYTES)
                .put(frame(PROTOCOL, Message.HELLO))
                .put(frame(call, Message.HELLO))
                .array();
    }

    /** Returns a message's frame without its tail. */
    private static ByteBuffer frame(long call, Message message) {
        byte[] body = message.body();
        ByteBuffer tail = message.tail();
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + body.length);
        bytes.putLong(call).put((byte) message.type()).putInt(body.length + tail.remaining());
        CRC32C sum = new CRC32C();
        sum.update(bytes.array(), 0, SUMMED_BYTES);
        sum.update(body, 0, body.length);
        sum.update(tail.duplicate());
        return bytes.putInt((int) sum.getValue()).put(body).flip();
    }

    /** Writes as much of a frame as the socket accepts. One call writes the head and the start of the tail, so they share a packet. */
    private void write(ByteBuffer head, ByteBuffer tail) throws IOException {
        if (tail.hasRemaining()) {
            int end = tail.limit();
            sink.write(new ByteBuffer[] {head, tail.limit(Math.min(end, tail.position() + WRITE_BYTES))});
            tail.limit(end);
        }
        write(head);
        if (!head.hasRemaining()) {
            write(tail);
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        int end = bytes.limit();
        int written = 1;
        while (written > 0 && bytes.position() < end) {
            bytes.limit(Math.min(end, bytes.position() + WRITE_BYTES));
            written = sink.write(bytes);
            bytes.limit(end);
        }
    }

    private void writeWaiting() {
        try {
            synchronized (waiting) {
                for (ByteBuffer next = waiting.peek(); next != null; next = waiting.peek()) {
                    int before = next.remaining();
                    write(next);
                    if (next.remaining() < before) {
                        waitingBytes -= before - next.remaining();
                        activeAt = scheduler.nanoTime();
                    }
                    if (next.hasRemaining()) {
                        return;
                    }
                    waiting.remove();
                }
                if (sink.flush()) {
                    sink.suspendWrites();
                }
            }
        } catch (IOException e) {
            close();
        }
    }

    private void read() {
        try {
            int left = TURN_BYTES;
            int read;
            do {
                read = readOnce();
                left -= read;
            } while (read > 0 && body != null && left > 0);
        } catch (ProtocolException e) {
            if (hasReceived || !opened) { // otherwise the requester gets the error, and may retry endlessly
                LOG.warn("closed the connection of {}: {}", connection.getPeerAddress(), e.getMessage());
            }
            close();
        } catch (IOException e) {
            close();
        } catch (RuntimeException | Error e) {
            LOG.error("closed the connection of {}: a message failed", connection.getPeerAddress(), e);
            close();
        }
    }

    /** Returns the number of bytes read, or -1 at the end of the stream. */
    private int readOnce() throws IOException {
        int read = source.read(in);
        threads.requireConnected();
        if (read < 0) {
            close();
        } else if (read > 0) {
            activeAt = scheduler.nanoTime();
            in.flip();
            while (readFrame()) {
                // until there is no whole frame left
            }
            in.compact();
            if (body != null) {
                receiver.receiving();
            }
        }
        return read;
    }

    /** Reads a frame, or as much of it as has arrived; returns whether it was complete. */
    private boolean readFrame() throws ProtocolException {
        byte[] buffer = body;
        if (buffer == null) {
            if (in.remaining() < HEADER_BYTES) {
                return false;
            }
            buffer = readHeader();
        }
        int part = Math.min(in.remaining(), length - filled);
        if (filled + part > buffer.length) {
            buffer = Arrays.copyOf(buffer, (int) Math.min(length, 2L * buffer.length));
        }
        in.get(buffer, filled, part);
        filled += part;
        if (filled < length) {
            body = buffer;
            return false;
        }
        body = null;
        sum.update(buffer, 0, length);
        if ((int) sum.getValue() != checksum) {
            throw new ProtocolException("a message was corrupted in transit");
        }
        received(new Message(type, buffer));
        return true;
    }

    /** Reads a frame's header, and returns a buffer for its body. */
    private byte[] readHeader() throws ProtocolException {
        sum.reset();
        sum.update(in.slice(in.position(), SUMMED_BYTES));
        call = in.getLong();
        type = in.get();
        length = in.getInt();
        checksum = in.getInt();
        filled = 0;
        if (length < 0 || length > MAX_BODY || (!identified && (type != Message.HELLO.type() || call != PROTOCOL))) {
            throw new ProtocolException("this is no member, or one of another version");
        }
        return new byte[Math.min(length, FIRST_BODY_BUFFER)];
    }

    private void received(Message message) {
        hasReceived = true;
        if (identified) {
            receiver.received(call, message);
        } else {
            identified = true;
            receiver.identified();
        }
    }
}
