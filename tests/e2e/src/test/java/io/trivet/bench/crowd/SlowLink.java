package io.trivet.bench.crowd;

import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Relays connections to a server. Each connection has the same rate in each direction. */
final class SlowLink implements AutoCloseable {
    private static final int SOCKET_BUFFER_BYTES = 128 << 10;

    private final ServerSocket listener = new ServerSocket();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong relayed = new AtomicLong();
    private final String scheme;
    private final long nanosPerByte;

    SlowLink(URI server, double mbitPerSecond, Executor threads) throws IOException {
        scheme = server.getScheme();
        nanosPerByte = Math.round(8_000 / mbitPerSecond);
        listener.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
        threads.execute(() -> {
            try (listener) {
                while (true) {
                    Socket near = listener.accept();
                    Socket far = new Socket();
                    sockets.addAll(List.of(near, far));
                    far.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
                    far.connect(new InetSocketAddress(server.getHost(), server.getPort()));
                    threads.execute(() -> copy(near, far));
                    threads.execute(() -> copy(far, near));
                }
            } catch (IOException closed) {
                // by the test, or the server has exited, which its clients notice
            }
        });
    }

    URI address() {
        return URI.create(scheme + "://127.0.0.1:" + listener.getLocalPort());
    }

    /** In both directions together. */
    long relayedBytes() {
        return relayed.get();
    }

    /** Waits until this many more bytes have passed, or all connections are closed. */
    void awaitTraffic(long bytes) {
        long goal = relayed.get() + bytes;
        Poll.until(
                bytes + " bytes pass the link",
                () -> relayed.get() >= goal || sockets.stream().allMatch(Socket::isClosed));
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[32 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                to.getOutputStream().write(buffer, 0, count);
                relayed.addAndGet(count);
                LockSupport.parkNanos(count * nanosPerByte);
            }
        } catch (IOException closed) {
            // and now the other side is too
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
