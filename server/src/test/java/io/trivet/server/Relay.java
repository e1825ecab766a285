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
    private final Supplier<OutputStream> responseCopies;
    private volatile boolean isFrozen;
    private int next;

    /** @param nodes their ports */
    Relay(List<Integer> nodes) throws IOException {
        this(nodes, OutputStream::nullOutputStream);
    }

    /** @param copies for each connection, receives what the client sends, before the node does */
    Relay(List<Integer> nodes, Supplier<OutputStream> copies) throws IOException {
        this(nodes, copies, OutputStream::nullOutputStream);
    }

    /** @param responseCopies for each connection, receives what the node sends, before the client does */
    Relay(List<Integer> nodes, Supplier<OutputStream> copies, Supplier<OutputStream> responseCopies)
            throws IOException {
        this.copies = copies;
        this.responseCopies = responseCopies;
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
                connect(server.accept());
            }
        } catch (IOException e) {
            return; // closed
        }
    }

    private void connect(Socket client) {
        Socket node;
        try {
            node = new Socket(InetAddress.getLoopbackAddress(), nodes.get(next++ % nodes.size()));
        } catch (IOException e) { // the node does not listen yet
            close(client);
            return;
        }
        sockets.addAll(List.of(client, node));
        OutputStream sent = copies.get();
        OutputStream received = responseCopies.get();
        OwnThread.run(() -> pump(client, node, sent));
        OwnThread.run(() -> pump(node, client, received));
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
