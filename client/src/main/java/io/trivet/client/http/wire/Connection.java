package io.trivet.client.http.wire;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node, with one request at a time. It is read even while idle, to notice that the node closes it.
 * I/O thread only.
 */
final class Connection {
    private final EventLoop loop;
    private final Executor blocking;
    private final SocketChannel socket;
    private final SelectionKey key;
    private final Conduit conduit;
    private final Consumer<Connection> idle;
    private final CompletableFuture<Connection> opened = new CompletableFuture<>();
    private boolean runsTasks;
    private @Nullable Transfer transfer;

    /**
     * @param socket not connected yet
     * @param blocking runs the tasks of the handshake
     * @param idle receives the connection whenever it can take another request
     */
    Connection(EventLoop loop, Executor blocking, SocketChannel socket, Conduit conduit, Consumer<Connection> idle)
            throws IOException {
        this.loop = loop;
        this.blocking = blocking;
        this.socket = socket;
        this.conduit = conduit;
        this.idle = idle;
        socket.configureBlocking(false);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        key = loop.register(socket, this::ready);
    }

    /** Connects, and completes after the handshake. It fails with a {@link ConnectException} if there is no TCP connection. */
    CompletableFuture<Connection> open(InetSocketAddress address) {
        try {
            socket.connect(address);
            ready();
        } catch (IOException | RuntimeException e) {
            close(notConnected(e));
        }
        return opened;
    }

    private static ConnectException notConnected(Exception cause) {
        return cause instanceof ConnectException refused
                ? refused
                : (ConnectException) new ConnectException(cause.getMessage()).initCause(cause);
    }

    boolean isOpen() {
        return socket.isOpen();
    }

    /** Sends a request, unless it was stopped. The connection must be open and idle. */
    void send(Request request) {
        if (request.begin()) {
            transfer = new Transfer(loop, this, request);
            attempt(this::write);
        } else {
            idle.accept(this);
        }
    }

    /** Reads again, after a stream's reader has taken a piece. */
    void resume(Transfer caller) {
        if (transfer == caller) {
            attempt(this::write);
        }
    }

    void abort(Transfer caller) {
        if (transfer == caller) {
            close();
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private void attempt(Step step) {
        try {
            if (isOpen()) {
                step.run();
            }
        } catch (IOException | RuntimeException | Error e) { // such as a response too large for the heap
            close(e);
        }
    }

    private void ready() {
        if (opened.isDone()) {
            attempt(this::read);
            attempt(this::write);
        } else {
            attempt(this::handshake);
        }
    }

    private void handshake() throws IOException {
        if (!finishConnect()) {
            key.interestOps(SelectionKey.OP_CONNECT);
            return;
        }
        switch (conduit.handshake(loop.buffer())) {
            case READ -> key.interestOps(SelectionKey.OP_READ);
            case WRITE -> key.interestOps(SelectionKey.OP_WRITE);
            case TASKS -> runTasks();
            case NOTHING -> {
                key.interestOps(SelectionKey.OP_READ);
                opened.complete(this);
            }
        }
    }

    private boolean finishConnect() throws ConnectException {
        try {
            return socket.finishConnect();
        } catch (IOException e) {
            throw notConnected(e);
        }
    }

    private void runTasks() {
        key.interestOps(0);
        runsTasks = true;
        CompletableFuture.runAsync(conduit::runTasks, blocking)
                .whenCompleteAsync(
                        (done, failure) -> {
                            runsTasks = false;
                            if (failure == null) {
                                ready();
                            } else {
                                close(failure);
                            }
                        },
                        loop);
    }

    private void read() throws IOException {
        Transfer current = transfer;
        if (current != null && !current.wantsToRead()) {
            return;
        }
        ByteBuffer bytes = loop.buffer();
        boolean isLast = false;
        try {
            isLast = !conduit.read(bytes);
        } finally { // a response may precede a reset
            bytes.flip();
            if (current != null) {
                current.received(bytes);
            }
        }
        if (isLast && current != null) {
            current.inputEnded(conduit.mayBeTruncated());
        }
        if (isLast || bytes.hasRemaining()) { // bytes that no request has asked for must not become the next response
            close();
        } else if (current != null) {
            deliver(current);
        }
    }

    /** The connection is in the pool before the caller has its response, so that the caller's next request finds it. */
    private void deliver(Transfer current) throws IOException {
        if (current.isComplete()) {
            if (current.leavesConnectionUsable() && conduit.flush()) {
                transfer = null;
                idle.accept(this);
            } else {
                close();
            }
        }
        current.deliver();
    }

    /** Writes what is due, and chooses what to wait for. */
    private void write() {
        Transfer current = transfer;
        if (current != null && current.wantsToWrite()) {
            current.write(conduit);
        }
        boolean reads = current == null || current.wantsToRead();
        boolean writes = hasUnsentBytes() || (current != null && current.wantsToWrite());
        key.interestOps((reads ? SelectionKey.OP_READ : 0) | (writes ? SelectionKey.OP_WRITE : 0));
    }

    private boolean hasUnsentBytes() {
        try {
            return !conduit.flush();
        } catch (IOException e) { // the next read reports it
            return false;
        }
    }

    void close() {
        close(new ClosedChannelException());
    }

    /** @param cause fails the opening, or the request in progress */
    void close(Throwable cause) {
        try (socket) {
            if (socket.isConnected() && !runsTasks) {
                conduit.shutdown();
            }
        } catch (IOException | RuntimeException e) {
            // the node has closed it already
        }
        Transfer current = transfer;
        transfer = null;
        opened.completeExceptionally(cause);
        if (current != null) {
            current.failed(cause);
        }
    }
}
