package io.trivet.client.http.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** One thread that serves sockets and runs tasks. Nothing that runs on it may block. */
final class EventLoop implements Executor, AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    private final Selector selector;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private volatile boolean isClosed;

    private EventLoop(Selector selector) {
        this.selector = selector;
    }

    static EventLoop start(ThreadFactory threads) {
        try {
            EventLoop loop = new EventLoop(Selector.open());
            threads.newThread(loop::run).start();
            return loop;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Thread-safe. The task is dropped once the loop is closed. */
    @Override
    public void execute(Runnable task) {
        if (!isClosed) {
            tasks.add(task);
            selector.wakeup();
        }
    }

    /** @param ready runs whenever the socket is ready for an operation that the key is interested in */
    SelectionKey register(SocketChannel socket, Runnable ready) throws ClosedChannelException {
        return socket.register(selector, 0, ready);
    }

    /** Returns an empty buffer, which all connections share. */
    ByteBuffer buffer() {
        return buffer.clear();
    }

    private void run() {
        try (selector) {
            while (!isClosed) {
                Thread.interrupted(); // an interrupted thread would never wait
                // Sockets come first, so that no request takes a connection that its node has closed.
                selector.select(key -> run((Runnable) key.attachment()));
                for (int left = tasks.size(); left > 0; left--) {
                    run(tasks.remove());
                }
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) { // the other connections still need this thread
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    /** Closes all sockets and stops the thread, without waiting. Thread-safe. */
    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }
}
