package io.trivet.bench.crowd;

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
import java.util.concurrent.locks.LockSupport;

/** Relays connections to a node, and passes on what that sends at 4 Mbit/s each. */
final class SlowLink implements AutoCloseable {
    private static final long NANOS_PER_BYTE = 2_000;

    private final ServerSocket listener = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    private final String scheme;

    SlowLink(URI node, Executor threads) throws IOException {
        scheme = node.getScheme();
        threads.execute(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Socket server = new Socket();
                    sockets.addAll(List.of(client, server));
                    server.setReceiveBufferSize(128 << 10);
                    server.connect(new InetSocketAddress(node.getHost(), node.getPort()));
                    threads.execute(() -> copy(client, server, 0));
                    threads.execute(() -> copy(server, client, NANOS_PER_BYTE));
                }
            } catch (IOException closed) {
                // by the test, or the node has exited, which its clients notice
            }
        });
    }

    URI address() {
        return URI.create(scheme + "://127.0.0.1:" + listener.getLocalPort());
    }

    private static void copy(Socket from, Socket to, long nanosPerByte) {
        byte[] buffer = new byte[32 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                to.getOutputStream().write(buffer, 0, count);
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
