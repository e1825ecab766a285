package io.trivet.testing;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 client that works frame by frame (RFC 9113). It acknowledges the pings that it reads, and nothing else. It
 * never opens a flow-control window by itself. Not thread-safe.
 */
public final class RawHttp2 implements AutoCloseable {
    /** How many bytes a server may send at first (RFC 9113, 6.9.2). */
    public static final int INITIAL_WINDOW = 65_535;

    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GOAWAY = 7;
    public static final int WINDOW_UPDATE = 8;
    public static final int ACK = 1;
    public static final int END_STREAM = 1;
    public static final int END_HEADERS = 4;

    /** The indexes of some headers in the static table of HPACK (RFC 7541, A). */
    private static final char STATUS_200 = '\u0088';

    private static final String GET = "\u0082";
    private static final String POST = "\u0083";
    private static final String HTTP = "\u0086";
    private static final String HTTPS = "\u0087";

    /** The timeout for connecting to a URI, and for the TLS handshake. */
    private static final int TIMEOUT_MILLIS = 5_000;

    /** The {@code :authority} of each request; null to leave it out. */
    public @Nullable String authority = "x";

    private final Socket socket;
    private final Closeable transport;
    private final DataInputStream in;
    private String scheme = HTTP;

    /** The encoded header that sends a token with each request; empty for none. */
    private String authorization = "";

    private int lastStream = -1;
    private @Nullable StringBuilder held;

    /** @param payload the frame's raw bytes; a header block is not decoded */
    public record Frame(int type, int flags, int stream, byte[] payload) {
        public boolean endsStream() {
            return type <= HEADERS && (flags & END_STREAM) != 0;
        }

        /** Whether these are the headers of a response with status 200, which the static table has. */
        public boolean isOk() {
            return type == HEADERS && payload[0] == (byte) STATUS_200;
        }
    }

    /** Begins HTTP/2 on a connection, with prior knowledge. */
    public RawHttp2(Socket socket) throws IOException {
        this(socket, socket);
        begin();
    }

    private RawHttp2(Socket socket, Closeable transport) throws IOException {
        this.socket = socket;
        this.transport = transport;
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /**
     * Connects, with ALPN if the server uses TLS. Closing the client drops the connection, without GOAWAY or TLS's
     * close_notify.
     *
     * @param token sent with each request; empty for none
     */
    public static RawHttp2 connect(URI server, String token) throws IOException {
        boolean isTls = server.getScheme().equals("https");
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(server.getHost(), server.getPort()), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            RawHttp2 http = new RawHttp2(isTls ? encrypted(plain, server) : plain, plain);
            http.scheme = isTls ? HTTPS : HTTP;
            http.authority = server.getAuthority();
            http.authorization = token.isEmpty() ? "" : header("authorization", "Bearer " + token);
            http.begin();
            return http;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private static Socket encrypted(Socket socket, URI server) throws IOException {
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
     * Sends a GET over HTTP/1.1 that asks for an upgrade to HTTP/2, and reads the server's 101 response. {@link #begin}
     * has to follow.
     */
    public static RawHttp2 upgrade(Socket socket, String path) throws IOException {
        RawHttp2 http = new RawHttp2(socket, socket);
        http.send("GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n"
                + "HTTP2-Settings: \r\n\r\n");
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) http.in.readByte());
        }
        if (!head.toString().startsWith("HTTP/1.1 101 ")) {
            throw new IOException("the server does not agree: " + head);
        }
        return http;
    }

    /** Sends the client's connection preface. */
    public void begin() throws IOException {
        send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        send(SETTINGS, 0, 0, "");
    }

    /** Sends a GET on the first stream. */
    public void get(String path) throws IOException {
        get(1, path);
    }

    public void get(int stream, String path) throws IOException {
        send(HEADERS, END_STREAM | END_HEADERS, stream, GET + head(path));
    }

    /**
     * Begins a POST, whose body is to follow.
     *
     * @param headers alternating names and values
     */
    public void post(int stream, String path, String... headers) throws IOException {
        StringBuilder block = new StringBuilder(POST + head(path));
        for (int i = 0; i < headers.length; i += 2) {
            block.append(header(headers[i], headers[i + 1]));
        }
        send(HEADERS, END_HEADERS, stream, block.toString());
    }

    /**
     * Sends the headers of a request on the stream after that of the last call, and returns its number.
     *
     * @param bodyBytes the length of the body, which is to follow; 0 for none
     */
    public int request(String method, String path, long bodyBytes) throws IOException {
        String length = bodyBytes > 0 ? header("content-length", Long.toString(bodyBytes)) : "";
        lastStream += 2;
        send(
                HEADERS,
                bodyBytes > 0 ? END_HEADERS : END_HEADERS | END_STREAM,
                lastStream,
                header(":method", method) + head(path) + length);
        return lastStream;
    }

    public void ping() throws IOException {
        send(PING, 0, 0, "12345678");
    }

    /** Opens the flow-control window of a stream, or of the connection for stream 0. */
    public void openWindow(int stream, int bytes) {
        reply(
                WINDOW_UPDATE,
                0,
                stream,
                text(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array()));
    }

    /**
     * Sends a frame in reaction to one that was read, and ignores a failure: the server may have closed the connection
     * while there is still more to read.
     */
    private void reply(int type, int flags, int stream, String payload) {
        try {
            send(type, flags, stream, payload);
        } catch (IOException e) {
            return; // the client notices when it has read everything
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Encodes the headers of every request: an indexed scheme, a literal path and authority, and the token. */
    private String head(String path) {
        String head = scheme + "\u0004" + literal(path);
        return (authority == null ? head : head + "\u0001" + literal(authority)) + authorization;
    }

    /** A header without indexing, whose name is new (RFC 7541, 6.2.2). */
    public static String header(String name, String value) {
        return "\0" + literal(name) + literal(value);
    }

    /** A string without Huffman codes: its length with a prefix of seven bits, then its bytes (RFC 7541, 5.1 and 5.2). */
    private static String literal(String text) {
        int prefix = 0x7f;
        StringBuilder length = new StringBuilder().append((char) Math.min(text.length(), prefix));
        if (text.length() >= prefix) {
            int rest = text.length() - prefix;
            for (; rest > prefix; rest >>= 7) {
                length.append((char) ((rest & prefix) | 0x80));
            }
            length.append((char) rest);
        }
        return length + text;
    }

    /** Cancels the first stream. */
    public void reset() throws IOException {
        reset(1);
    }

    public void reset(int stream) throws IOException {
        send(RST_STREAM, 0, stream, "\0\0\0\u0008");
    }

    /** @param payload one character is one byte */
    public void send(int type, int flags, int stream, String payload) throws IOException {
        send(frame(type, flags, stream, payload));
    }

    /** Encodes a frame, so that several can be sent at once. One character is one byte. */
    public static String frame(int type, int flags, int stream, String payload) {
        return text(ByteBuffer.allocate(9 + payload.length())
                .putInt((payload.length() << 8) | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload.getBytes(StandardCharsets.ISO_8859_1))
                .array());
    }

    /** Sends bytes that need not be a whole frame. One character is one byte. */
    public void send(String bytes) throws IOException {
        if (held == null) {
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        } else {
            held.append(bytes);
        }
    }

    /** Buffers all output until {@link #takeHeld}. */
    public void hold() {
        held = new StringBuilder();
    }

    /** Returns what was not sent since {@link #hold}, for the caller to send in one piece or in several. */
    public String takeHeld() {
        String bytes = Objects.requireNonNull(held).toString();
        held = null;
        return bytes;
    }

    /** Waits for the next frame. */
    public Frame next() throws IOException {
        int lengthAndType = in.readInt();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        Frame frame = new Frame(lengthAndType & 0xFF, flags, stream, in.readNBytes(lengthAndType >>> 8));
        if (frame.type() == PING && flags != ACK) {
            reply(PING, ACK, 0, text(frame.payload()));
        }
        return frame;
    }

    /** Waits for the first frame of this type on a stream. */
    public Frame await(int type, int stream) throws IOException {
        Frame frame = next();
        while (frame.type() != type || frame.stream() != stream) {
            frame = next();
        }
        return frame;
    }

    /**
     * Reads frames until the first stream is reset.
     *
     * @return how many bytes of content came before
     * @throws IOException when the stream completes normally, or the connection closes
     */
    public int awaitReset() throws IOException {
        int content = 0;
        for (Frame frame = next(); ; frame = next()) {
            if (frame.stream() != 1) {
                continue;
            } else if (frame.type() == RST_STREAM) {
                return content;
            } else if (frame.type() == DATA) {
                content += frame.payload().length;
            }
            if (frame.endsStream()) {
                throw new IOException("the stream ended in order after " + content + " bytes");
            }
        }
    }

    /** Reads until the server closes the connection, and returns the number of bytes read. */
    public long awaitClose() throws IOException {
        return in.transferTo(OutputStream.nullOutputStream());
    }

    /** Whether the server has sent something that was not read yet. */
    public boolean hasMore() throws IOException {
        return in.available() > 0;
    }

    @Override
    public void close() throws IOException {
        transport.close();
    }
}
