package io.trivet.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;

/**
 * A node with persistent connections, behind a NAT that can forget them. The client learns of that only when it sends a request. The node
 * grants every request, except that it never responds for the key {@code held}.
 */
final class ForgetfulNat implements AutoCloseable {
    private static final String BODY = "{\"token\":43,\"leader\":\"a\"}";
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: " + BODY.length() + "\r\n\r\n" + BODY;

    /** What a request on a forgotten connection gets. */
    enum Reaction {
        SILENCE,
        RESET,
        CLOSE,
        /** A proxy's 408 for an idle connection crosses the request. */
        TIMEOUT_RESPONSE
    }

    private final ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<String> unanswered = new LinkedBlockingQueue<>();
    private volatile Phaser burst = new Phaser(1);
    private volatile Reaction reaction = Reaction.SILENCE;

    ForgetfulNat() throws IOException {
        start(this::accept);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "forgetful-nat");
        thread.setDaemon(true);
        thread.start();
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    /** From now on, responds only once this number of requests are waiting. */
    void respondInBurstsOf(int requests) {
        burst = new Phaser(requests);
    }

    void forgetAll(Reaction newReaction) {
        reaction = newReaction;
        forgotten.addAll(connections);
    }

    /** Waits for the next request that the node does not respond to, and returns its request line. */
    String takeUnanswered() throws InterruptedException {
        return unanswered.take();
    }

    int unanswered() {
        return unanswered.size();
    }

    int acceptedConnections() {
        return connections.size();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = server.accept();
                connections.add(connection);
                start(() -> serve(connection));
            }
        } catch (IOException e) {
            // the test is over
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            InputStream in = new BufferedInputStream(connection.getInputStream());
            String request = FakeNode.read(in).line();
            for (;
                    !forgotten.contains(connection) && !request.contains("/held");
                    request = FakeNode.read(in).line()) {
                burst.arriveAndAwaitAdvance();
                connection.getOutputStream().write(OK.getBytes(UTF_8));
            }
            unanswered.add(request);
            switch (reaction) {
                case SILENCE -> in.readAllBytes();
                case RESET -> connection.setSoLinger(true, 0);
                case CLOSE -> connection.shutdownOutput();
                case TIMEOUT_RESPONSE ->
                    connection.getOutputStream().write(FakeNode.answer(408, "").getBytes(UTF_8));
            }
        } catch (IOException e) {
            // the client has closed the connection
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
