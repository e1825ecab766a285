package io.trivet.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A client of WebSocket that sees each frame. As in Vitastor, its mask is zero, and a message has to be one frame. */
final class RawWebSocket implements AutoCloseable {
    static final int TEXT = 1;
    static final int BINARY = 2;
    static final int CLOSE = 8;
    static final int PING = 9;
    static final int PONG = 10;

    private static final int FINAL = 0x80;
    private static final int MASKED = 0x80;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Socket socket;
    private final DataInputStream in;
    private final String head;

    record Frame(int type, String text) {}

    /** Sends the handshake, with further lines for its head, and reads the head of the answer. */
    RawWebSocket(int port, String path, String... headers) throws IOException {
        socket = TestTls.connect(port);
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        StringBuilder request = new StringBuilder(
                "GET " + path + " HTTP/1.1\r\nHost: node\r\nUpgrade: websocket\r\n"
                        + "Connection: upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.US_ASCII));
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf("\r\n\r\n") < 0) {
            answer.append((char) in.readUnsignedByte());
        }
        head = answer.toString();
    }

    String head() {
        return head;
    }

    int status() {
        return Integer.parseInt(head.split(" ", -1)[1]);
    }

    /** Sends a message; an apostrophe stands for a quotation mark. */
    void send(String json) throws IOException {
        send(TEXT, json.replace('\'', '"'));
    }

    void send(int type, String text) throws IOException {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(payload.length + 14).put((byte) (FINAL | type));
        if (payload.length < 126) {
            frame.put((byte) (MASKED | payload.length));
        } else if (payload.length <= 0xffff) {
            frame.put((byte) (MASKED | 126)).putShort((short) payload.length);
        } else {
            frame.put((byte) (MASKED | 127)).putLong(payload.length);
        }
        frame.putInt(0).put(payload);
        socket.getOutputStream().write(frame.array(), 0, frame.position());
    }

    /** Sends a frame of 126 bytes or more, but for its last byte. */
    void sendUnfinished(int type, int length) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(length + 7);
        frame.put((byte) (FINAL | type)).put((byte) (MASKED | 126)).putShort((short) length);
        socket.getOutputStream().write(frame.array());
    }

    Frame next() throws IOException {
        int first = in.readUnsignedByte();
        if ((first & FINAL) == 0) {
            throw new IOException("a message has several frames");
        }
        return frame(first);
    }

    /** Joins the frames of a message. */
    JsonNode fragmentedMessage() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int first = 0; (first & FINAL) == 0; ) {
            first = in.readUnsignedByte();
            text.append(frame(first).text());
        }
        return JSON.readTree(text.toString());
    }

    private Frame frame(int first) throws IOException {
        int small = in.readUnsignedByte();
        long length = small == 127 ? in.readLong() : small == 126 ? in.readUnsignedShort() : small;
        byte[] payload = new byte[(int) length];
        in.readFully(payload);
        return new Frame(first & ~FINAL, new String(payload, StandardCharsets.UTF_8));
    }

    /** The next frame, which has to be JSON. */
    JsonNode message() throws IOException {
        Frame frame = next();
        if (frame.type() != TEXT || frame.text().endsWith("\n")) {
            throw new IOException("this is no message of the gateway: " + frame);
        }
        return JSON.readTree(frame.text());
    }

    /** Reads what is left until the server closes the connection. */
    void awaitEnd() throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
    }

    /** Ends the connection as a machine does that no longer knows it. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
