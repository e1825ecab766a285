package io.trivet.server;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** HTTP/1.x byte by byte, for what no client library lets one send. One character is one byte. */
final class RawHttp implements AutoCloseable {
    /** An answer; header names in lower case. */
    record Answer(int status, Map<String, String> headers, byte[] body) {
        String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        String header(String name) {
            return headers.get(name.toLowerCase(Locale.ROOT));
        }
    }

    private final Socket socket;
    private final InputStream in;

    RawHttp(int port) throws IOException {
        this(TestTls.connect(port));
    }

    RawHttp(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends one request on a connection of its own. */
    static Answer exchange(int port, String request) throws IOException {
        try (RawHttp http = new RawHttp(port)) {
            http.send(request);
            return http.read(request.startsWith("HEAD"));
        }
    }

    /** The same for a well-formed request. Each header is a name and a value. */
    static Answer ask(int port, String method, String target, String body, String... headers) throws IOException {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n");
        for (int i = 0; i < headers.length; i += 2) {
            head.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
        }
        return exchange(port, head + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    static int status(int port, String request) throws IOException {
        return exchange(port, request).status();
    }

    void send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
    }

    /** Sends bytes, of which the server need not take all: it may close the connection after the first. */
    void sendUntilRefused(String bytes) throws IOException {
        try {
            send(bytes);
        } catch (SocketException refused) {
            socket.close();
        }
    }

    /** Closes this side of the connection. */
    void endRequests() throws IOException {
        socket.shutdownOutput();
    }

    Answer read() throws IOException {
        return read(false);
    }

    /** Reads one answer, which ends with its length, its last chunk or the connection. */
    Answer read(boolean head) throws IOException {
        String statusLine = line();
        if (statusLine == null) {
            throw new IOException("the connection was closed without an answer");
        }
        int status = Integer.parseInt(statusLine.split(" ")[1]);
        Map<String, String> headers = new LinkedHashMap<>();
        for (String header = line(); header != null && !header.isEmpty(); header = line()) {
            int colon = header.indexOf(':');
            headers.put(
                    header.substring(0, colon).toLowerCase(Locale.ROOT),
                    header.substring(colon + 1).strip());
        }
        boolean without = head || status == 100 || status == 204 || status == 304;
        String length = headers.get("content-length");
        byte[] body;
        if (without) {
            body = new byte[0];
        } else if (headers.containsKey("transfer-encoding")) {
            StringBuilder chunks = new StringBuilder();
            for (String chunk = chunk(); !chunk.isEmpty(); chunk = chunk()) {
                chunks.append(chunk);
            }
            body = chunks.toString().getBytes(StandardCharsets.ISO_8859_1);
        } else {
            body = length == null ? in.readAllBytes() : in.readNBytes(Integer.parseInt(length));
        }
        return new Answer(status, headers, body);
    }

    /** Reads the status line and the headers of an answer, and leaves the body. */
    int status() throws IOException {
        return read(true).status();
    }

    /** Reads so many bytes and fails when the connection ends before. */
    void skipFully(long bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    /** Reads what follows up to the end of an answer in chunks, sizes included. */
    String rest() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String line = line(); line != null && !line.equals("0"); line = line()) {
            all.append(line).append('\n');
        }
        return all.toString();
    }

    /** Reads the next chunk of a body. */
    String chunk() throws IOException {
        byte[] data = in.readNBytes(Integer.parseInt(line(), 16));
        line();
        return new String(data, StandardCharsets.ISO_8859_1);
    }

    /** Whether the server closes the connection, without sending anything more. */
    boolean isClosed() throws IOException {
        return in.read() < 0;
    }

    private String line() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                return bytes.size() == 0 ? null : bytes.toString(StandardCharsets.ISO_8859_1);
            }
            if (b != '\r') {
                bytes.write(b);
            }
        }
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
