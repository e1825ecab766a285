package io.trivet.torture.client;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A connection over HTTP/2 (RFC 9113) for tests of clients with faults. It sends exactly the frames that it is told to: it acknowledges
 * nothing, and never opens a window. Not thread-safe.
 */
public final class Http2Connection implements Closeable {

    /** Types of frames. */
    public static final int DATA = 0x0;

    public static final int HEADERS = 0x1;
    public static final int RST_STREAM = 0x3;

    private static final int SETTINGS = 0x4;
    private static final int PING = 0x6;
    private static final int END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final int CANCEL = 0x8;
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    /** For the connection, and for each frame that is awaited. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** A frame that the server has sent. */
    @SuppressWarnings("ArrayRecordComponent") // frames are never compared
    public record Frame(int type, int flags, int stream, byte[] payload) {

        /** Whether the server sends nothing more on this stream. */
        public boolean endsStream() {
            return type == RST_STREAM || ((type == DATA || type == HEADERS) && (flags & END_STREAM) != 0);
        }
    }

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private int lastStream = -1;

    /**
     * Connects, with prior knowledge, or with ALPN where the server speaks TLS.
     *
     * @param token shown with each request; empty for none
     */
    Http2Connection(URI server, String token) throws IOException {
        socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(server.getHost(), server.getPort()), Math.toIntExact(PATIENCE.toMillis()));
            socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
            Socket speaking = server.getScheme().equals("https") ? encrypted(server) : socket;
            in = new DataInputStream(speaking.getInputStream());
            out = new DataOutputStream(speaking.getOutputStream());
            out.write(PREFACE);
            send(SETTINGS, 0, 0);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        headers.put(":scheme", server.getScheme());
        headers.put(":authority", server.getAuthority());
        if (!token.isEmpty()) {
            headers.put("authorization", "Bearer " + token);
        }
    }

    private Socket encrypted(URI server) throws IOException {
        try {
            SSLSocket tls = (SSLSocket) SSLContext.getDefault()
                    .getSocketFactory()
                    .createSocket(socket, server.getHost(), server.getPort(), true);
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            tls.setSSLParameters(parameters);
            tls.startHandshake();
            return tls;
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    /**
     * Sends the headers of a request on a new stream.
     *
     * @param bodyBytes the length of the body, which is to follow; 0 for none
     * @return the number of the stream
     */
    public int request(String method, String path, long bodyBytes) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        field(block, ":method", method);
        field(block, ":path", path);
        headers.forEach((name, value) -> field(block, name, value));
        if (bodyBytes > 0) {
            field(block, "content-length", Long.toString(bodyBytes));
        }
        lastStream += 2;
        send(HEADERS, bodyBytes > 0 ? END_HEADERS : END_HEADERS | END_STREAM, lastStream, block.toByteArray());
        return lastStream;
    }

    /**
     * Sends a part of a body.
     *
     * @param last whether this is its end
     */
    public void data(int stream, byte[] bytes, boolean last) throws IOException {
        send(DATA, last ? END_STREAM : 0, stream, bytes);
    }

    /** Cancels a request, whether there is one on this stream or not. */
    public void cancel(int stream) throws IOException {
        send(RST_STREAM, 0, stream, (byte) 0, (byte) 0, (byte) 0, (byte) CANCEL);
    }

    public void ping() throws IOException {
        send(PING, 0, 0, new byte[Long.BYTES]);
    }

    /**
     * Waits for the next frame.
     *
     * @throws IOException when the server has closed the connection, or sends nothing for some seconds
     */
    public Frame next() throws IOException {
        int length = (in.readUnsignedShort() << Byte.SIZE) | in.readUnsignedByte();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        return new Frame(type, flags, stream, in.readNBytes(length));
    }

    /** Leaves without a word: neither GOAWAY, nor the end of TLS. */
    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** A literal field without indexing, whose name is new (RFC 7541, 6.2.2). */
    private static void field(ByteArrayOutputStream block, String name, String value) {
        block.write(0);
        text(block, name);
        text(block, value);
    }

    /** A string without Huffman codes: its length with a prefix of seven bits, then its bytes (RFC 7541, 5.1 and 5.2). */
    private static void text(ByteArrayOutputStream block, String text) {
        int prefix = 0x7f;
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        block.write(Math.min(bytes.length, prefix));
        if (bytes.length >= prefix) {
            int rest = bytes.length - prefix;
            for (; rest > prefix; rest >>= 7) {
                block.write((rest & prefix) | ~prefix);
            }
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    private void send(int type, int flags, int stream, byte... payload) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        DataOutputStream fields = new DataOutputStream(frame);
        fields.writeByte(payload.length >> Short.SIZE);
        fields.writeShort(payload.length);
        fields.writeByte(type);
        fields.writeByte(flags);
        fields.writeInt(stream);
        fields.write(payload);
        out.write(frame.toByteArray());
    }
}
