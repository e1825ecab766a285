package io.trivet.server.transport;

import io.trivet.server.tls.TlsFiles;
import io.trivet.server.tls.TlsProblem;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.xnio.Buffers;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.PushBackStreamSourceConduit;

/**
 * Runs the TLS handshake on a connection, and then installs the TLS conduits. Everything runs on the connection's I/O
 * thread, except the engine's delegated tasks, which take milliseconds.
 */
public final class TlsHandshake {
    /** The first byte of a TLS connection. */
    private static final int HANDSHAKE_RECORD = 22;

    private final StreamConnection connection;
    private final ConduitStreamSourceChannel source;
    private final ConduitStreamSinkChannel sink;
    private final TlsFiles files;
    private final SSLEngine engine;
    private final HandshakeQueue computations;
    private final Runnable computation = this::compute;
    private final LongConsumer memory;
    private final Outcome outcome;

    /** The handshake's timeout; null before the start and after completion. */
    private XnioExecutor.@Nullable Key timeout;

    /** Why the peer was refused, which it may still have to read; null if it was not. */
    private @Nullable IOException refusal;

    private boolean isBegun;

    /** Whether the connection is an incoming one, for which nothing has been computed yet. */
    private boolean isNew;

    /** Whether the engine's tasks are queued or running. The I/O thread must not use the engine meanwhile. */
    private boolean isComputing;

    /** Received bytes that are an incomplete record, or that follow the handshake. */
    private final TlsRest received;

    /** Bytes that the socket did not accept. */
    private final TlsRest unsent;

    /** Receives the result of the handshake. Exactly one method is called, once, on the connection's I/O thread. */
    public interface Outcome {
        /** The connection has TLS; nothing reads from it yet. */
        void encrypted(StreamConnection connection, SSLSession session);

        /** The other side does not speak TLS. What it has sent can be read from the connection. */
        void plain(StreamConnection connection);

        /**
         * The connection was closed; the reason is an {@link EOFException} if the peer has left before the handshake
         * began, as a port scan does.
         */
        void failed(StreamConnection connection, IOException reason);
    }

    /**
     * @param files decide whether the peer is allowed
     * @param computations runs the engine's delegated tasks
     * @param memory see {@link TlsConnections#accept}
     */
    TlsHandshake(
            StreamConnection connection,
            TlsFiles files,
            SSLEngine engine,
            HandshakeQueue computations,
            LongConsumer memory,
            Outcome outcome) {
        this.connection = connection;
        this.source = connection.getSourceChannel();
        this.sink = connection.getSinkChannel();
        this.files = files;
        this.engine = engine;
        this.computations = computations;
        this.memory = memory;
        this.outcome = outcome;
        this.isNew = !engine.getUseClientMode();
        this.received = new TlsRest(memory);
        this.unsent = new TlsRest(memory);
    }

    /**
     * Starts the handshake. The connection must not be used until it is handed over.
     *
     * @param limit the timeout, after which the connection is closed
     */
    void start(Duration limit) {
        onIoThread(() -> takeOver(limit));
    }

    /** Runs a task on the I/O thread, unless the thread is shutting down, which closes the connection. */
    private void onIoThread(Runnable task) {
        try {
            connection.getIoThread().execute(task);
        } catch (RejectedExecutionException e) {
            return;
        }
    }

    private void takeOver(Duration limit) {
        try {
            timeout = connection.getIoThread().executeAfter(this::timeOut, limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return; // the thread is shutting down, which closes the connection
        }
        connection.setCloseListener(closed -> onIoThread(this::abandon));
        source.setReadListener(ready -> proceed());
        sink.setWriteListener(ready -> proceed());
        proceed();
    }

    /**
     * Fails the handshake when this node has closed the connection to make room for another. Otherwise the timeout
     * would keep it in memory.
     */
    private void abandon() {
        if (timeout != null) {
            fail(new EOFException("the connection was closed"));
        }
    }

    private void timeOut() {
        fail(refusal != null ? refusal : new SocketTimeoutException("the TLS handshake timed out"));
    }

    private void proceed() {
        if (timeout == null) {
            return; // it failed during a computation
        } else if (isComputing) {
            failIfPeerHasLeft();
            return;
        } else if (refusal != null) {
            awaitClose(refusal);
            return;
        }
        try {
            if (!isBegun && !begin()) {
                return;
            }
            while (step()) {
                // until it has to wait
            }
        } catch (EOFException e) {
            fail(e);
        } catch (IOException | RuntimeException e) {
            refuse(new IOException(TlsProblem.of(e), e));
        }
    }

    /**
     * Begins the handshake. The accepting side first checks the first byte, and returns false if that has not arrived,
     * or does not begin a handshake.
     */
    private boolean begin() throws IOException {
        if (!engine.getUseClientMode()) {
            ByteBuffer in = TlsBuffer.in(TlsBuffer.EMPTY);
            int count = TlsBuffer.fill(in, source.getConduit(), TlsBuffer.RECORD);
            if (count < 0) {
                throw new EOFException("it has sent nothing");
            } else if (count == 0) {
                source.resumeReads();
                return false;
            }
            received.keep(in);
            if (received.bytes().get(0) != HANDSHAKE_RECORD) {
                handOverPlain();
                return false;
            }
        }
        isBegun = true;
        engine.beginHandshake();
        return true;
    }

    private void handOverPlain() {
        PushBackStreamSourceConduit beginning = new PushBackStreamSourceConduit(source.getConduit());
        beginning.pushBack(Buffers.pooledWrapper(received.bytes()));
        received.clear();
        source.setConduit(beginning);
        end();
        outcome.plain(connection);
    }

    /** Returns whether there is another step to take at once. */
    private boolean step() throws IOException {
        if (!send(unsent.bytes())) {
            return false;
        }
        return switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> {
                queueComputation();
                yield false;
            }
            case NEED_WRAP -> send(wrap());
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> unwrap();
            case FINISHED, NOT_HANDSHAKING -> {
                finish();
                yield false;
            }
        };
    }

    private boolean unwrap() throws IOException {
        ByteBuffer in = TlsBuffer.in(received.bytes());
        try {
            return switch (engine.unwrap(in, TlsBuffer.EMPTY).getStatus()) {
                case OK -> true;
                case BUFFER_UNDERFLOW -> receive(in);
                case CLOSED, BUFFER_OVERFLOW ->
                    throw new IOException("the other side has closed the connection during the TLS handshake");
            };
        } finally {
            received.keep(in);
        }
    }

    /** Reads more bytes. Returns false if there are none yet; the handshake then resumes when some arrive. */
    private boolean receive(ByteBuffer in) throws IOException {
        int count = TlsBuffer.fill(in, source.getConduit(), TlsBuffer.RECORD);
        if (count < 0) {
            throw new IOException("the other side has closed the connection during the TLS handshake");
        } else if (count == 0) {
            source.resumeReads();
        } else {
            source.suspendReads();
        }
        return count > 0;
    }

    private ByteBuffer wrap() throws IOException {
        ByteBuffer out = TlsBuffer.out();
        engine.wrap(TlsBuffer.EMPTY, out);
        return out.flip();
    }

    /**
     * Writes bytes. Returns false if the socket does not accept them all; the handshake then resumes when it is
     * writable.
     */
    private boolean send(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (sink.write(bytes) == 0) {
                unsent.keep(bytes);
                sink.resumeWrites();
                return false;
            }
        }
        unsent.clear();
        sink.suspendWrites();
        return true;
    }

    /** A new connection may wait long, so it is read meanwhile: its peer has nothing to send, unless it leaves. */
    private void queueComputation() {
        isComputing = true;
        if (isNew) {
            source.resumeReads();
        } else {
            source.suspendReads();
        }
        computations.add(computation, isNew);
    }

    private void failIfPeerHasLeft() {
        ByteBuffer in = TlsBuffer.in(received.bytes());
        try {
            receive(in);
            received.keep(in);
        } catch (IOException e) {
            fail(new EOFException("it has left before the TLS handshake began"));
        }
    }

    /** Runs on a thread of {@link #computations}. */
    private void compute() {
        runTasks(engine);
        onIoThread(() -> {
            isComputing = false;
            isNew = false;
            proceed();
        });
    }

    static void runTasks(SSLEngine engine) {
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    /** Hands the connection over only if the peer is allowed, and before anything is read from it. */
    private void finish() {
        end();
        TlsSink encrypting = new TlsSink(sink.getConduit(), engine, unsent);
        source.setConduit(new TlsSource(source.getConduit(), engine, encrypting, received, new TlsRest(memory)));
        sink.setConduit(encrypting);
        try {
            files.checkPeer(engine.getSession());
        } catch (IOException e) {
            fail(e);
            return;
        }
        outcome.encrypted(connection, engine.getSession());
    }

    /**
     * Sends the peer an alert with the reason. It may have sent a request already. Closing the connection before that
     * is read would reset it, and the peer would lose the alert.
     */
    private void refuse(IOException reason) {
        refusal = reason;
        try {
            if (!unsent.hasRemaining()) {
                sink.write(wrap());
            }
            sink.shutdownWrites();
        } catch (IOException | RuntimeException e) {
            fail(reason);
            return;
        }
        if (engine.getUseClientMode()) {
            fail(reason);
        } else {
            awaitClose(reason);
        }
    }

    /** Discards input until the peer closes the connection, or the timeout expires. */
    private void awaitClose(IOException reason) {
        int count;
        try {
            count = source.read(TlsBuffer.out());
        } catch (IOException e) {
            count = -1;
        }
        if (count < 0) {
            fail(reason);
        } else {
            source.resumeReads();
        }
    }

    private void fail(IOException reason) {
        end();
        computations.remove(computation);
        IoUtils.safeClose(connection);
        outcome.failed(connection, reason);
    }

    private void end() {
        if (timeout != null) {
            timeout.remove();
            timeout = null;
        }
        source.suspendReads();
        sink.suspendWrites();
        source.setReadListener(null);
        sink.setWriteListener(null);
    }
}
