package io.trivet.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Stands between clients and nodes as a load balancer does: each connection leads to the next node. */
final class Relay implements AutoCloseable {
    private final ServerSocket server;
    private final List<Integer> nodes;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream dropped = new ByteArrayOutputStream();
    private final Supplier<OutputStream> copies;
    private volatile boolean isFrozen;
    private int next;

    /** @param nodes their ports */
    Relay(List<Integer> nodes) throws IOException {
        this(nodes, OutputStream::nullOutputStream);
    }

    /** @param copies for each connection, receives what the client sends, before the node does */
    Relay(List<Integer> nodes, Supplier<OutputStream> copies) throws IOException {
        this.copies = copies;
        this.nodes = nodes;
        this.server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        OwnThread.run(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Ends all connections. */
    void cut() {
        for (Socket socket : sockets) {
            sockets.remove(socket);
            close(socket);
        }
    }

    /** From now on nothing comes through, and nobody is told. */
    void freeze() {
        isFrozen = true;
    }

    /** Lets new connections through, and ends the old ones. */
    void thaw() {
        isFrozen = false;
        cut();
    }

    /** What was sent while it was frozen. */
    String dropped() {
        return dropped.toString(StandardCharsets.ISO_8859_1);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Socket node = new Socket(InetAddress.getLoopbackAddress(), nodes.get(next++ % nodes.size()));
                sockets.addAll(List.of(client, node));
                OwnThread.run(() -> pump(client, node, copies.get()));
                OwnThread.run(() -> pump(node, client, OutputStream.nullOutputStream()));
            }
        } catch (IOException e) {
            return; // closed
        }
    }

    private void pump(Socket from, Socket to, OutputStream copy) {
        byte[] buffer = new byte[8192];
        try {
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                if (isFrozen) {
                    dropped.write(buffer, 0, count);
                } else {
                    copy.write(buffer, 0, count);
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException e) {
            // cut
        } finally {
            close(from);
            close(to);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        cut();
    }
}
