package io.trivet.client;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;

/** Listens where a node would, and answers as it is told to: each request gets the next of its answers, and the last one for ever. */
final class FakeNode implements AutoCloseable {
    /** What a node does that takes a request and dies. */
    static final String CLOSE = "";

    /** What a frozen node does. */
    static final String SILENCE = "silence";

    private static final List<Socket> TAKEN = new CopyOnWriteArrayList<>();

    private final ServerSocket server;
    private final List<String> answers;
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private int next;

    /** @param headers with names in small letters */
    record Request(String line, Map<String, String> headers, String body) {}

    FakeNode(String... answers) throws IOException {
        this(0, answers);
    }

    /** One that comes back at its port. */
    FakeNode(int port, String... answers) throws IOException {
        this.answers = List.of(answers);
        this.server = new ServerSocket(port, 100, InetAddress.getLoopbackAddress());
        Thread acceptor = new Thread(this::accept, "fake-node");
        acceptor.setDaemon(true);
        acceptor.start();
    }

    /** An address at which no server listens, unless a node begins to. Its port stays taken, as another test could get a free one. */
    static URI nobody() throws IOException {
        Socket taken = new Socket();
        taken.setReuseAddress(true); // or no node could listen there
        taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        TAKEN.add(taken);
        return URI.create("http://127.0.0.1:" + taken.getLocalPort());
    }

    static String answer(int status, String body, String... headers) {
        return "HTTP/1.1 " + status + " x\r\nContent-Length: " + body.length() + "\r\nConnection: close\r\n"
                + (headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n") + "\r\n" + body;
    }

    static String problem(int status, String code, String outcome) {
        return answer(
                status,
                "{\"code\":\"%s\",\"detail\":\"it says why\",\"outcome\":\"%s\"}".formatted(code, outcome),
                "Content-Type: application/problem+json");
    }

    /** Lines without an end, after which the connection is closed. */
    static String lines(String... lines) {
        return "HTTP/1.1 200 x\r\nKv-Revision: 4\r\nConnection: close\r\n\r\n"
                + String.join(
                        "", List.of(lines).stream().map(line -> line + "\n").toList());
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    /** The requests so far that were not taken yet; blocks until there is one. */
    Request take() throws InterruptedException {
        return requests.take();
    }

    /** Ends the {@link #SILENCE} on a connection; the first has the number 0. */
    void respond(int connection, String response) throws IOException {
        try (Socket socket = connections.get(connection)) {
            socket.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
        }
    }

    int waiting() {
        return requests.size();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = server.accept();
                connections.add(connection);
                String answer = answers.get(Math.min(next++, answers.size() - 1));
                Thread talk = new Thread(() -> talk(connection, answer), "fake-connection");
                talk.setDaemon(true);
                talk.start();
            }
        } catch (IOException e) {
            return; // closed
        }
    }

    private void talk(Socket connection, String answer) {
        try {
            requests.add(read(new BufferedInputStream(connection.getInputStream())));
            if (!answer.equals(SILENCE)) {
                OutputStream out = connection.getOutputStream();
                out.write(answer.getBytes(StandardCharsets.UTF_8));
                out.flush();
                connection.close();
            }
        } catch (IOException e) {
            return; // the client has left
        }
    }

    static Request read(InputStream in) throws IOException {
        String line = line(in);
        Map<String, String> headers = new TreeMap<>();
        for (String header = line(in); !header.isEmpty(); header = line(in)) {
            String[] parts = header.split(": ", 2);
            headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        int length = Integer.parseInt(headers.getOrDefault("content-length", "0"));
        return new Request(line, headers, new String(in.readNBytes(length), StandardCharsets.UTF_8));
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the connection ended");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() {
        try {
            server.close();
            for (Socket connection : connections) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
