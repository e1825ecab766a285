package io.trivet.server.cli.training;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.trivet.server.http.etcd.rpc.GrpcMessages;
import io.undertow.protocols.http2.HpackEncoder;
import io.undertow.util.HeaderMap;
import io.undertow.util.HttpString;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.SocketFactory;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A blocking gRPC client that sends the same frames (RFC 9113) as etcd's Go client. The JVM would archive
 * and profile a library's code beside the node's, and grpc-netty's frames are not Go's. It ignores the node's flow-control windows,
 * which its few short requests never fill. Not thread-safe.
 */
final class GrpcConnection implements Closeable {
    /** A request is sent in one frame. */
    static final int MAX_REQUEST_BYTES = 16_000;

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] BANDWIDTH_PING = {2, 4, 16, 16, 9, 14, 7, 7};
    private static final int DATA = 0x0;
    private static final int HEADERS = 0x1;
    private static final int RST_STREAM = 0x3;
    private static final int SETTINGS = 0x4;
    private static final int PING = 0x6;
    private static final int WINDOW_UPDATE = 0x8;
    private static final int END_STREAM = 0x1;
    private static final int ACK = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final short INITIAL_WINDOW_SIZE = 0x4;

    /** The flow-control window. Smaller than a page of objects, so that some responses have to wait. */
    private static final int WINDOW_BYTES = 256 << 10;

    private static final int HEADER_TABLE_BYTES = 4096;

    private final URI node;
    private final String token;
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final HpackEncoder encoder = new HpackEncoder(HEADER_TABLE_BYTES);

    /** The bytes read since the last window update, by stream ID; 0 stands for the connection. */
    private final Map<Integer, Integer> consumed = new HashMap<>();

    private int lastStream = -1;
    private boolean awaitsPing;

    GrpcConnection(URI node, SocketFactory sockets, String token) throws IOException {
        this.token = token;
        this.node = node;
        socket = sockets.createSocket(node.getHost(), node.getPort());
        if (socket instanceof SSLSocket encrypted) {
            SSLParameters parameters = encrypted.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            encrypted.setSSLParameters(parameters);
        }
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Workload.TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.write(PREFACE);
        write(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6)
                        .putShort(INITIAL_WINDOW_SIZE)
                        .putInt(WINDOW_BYTES)
                        .array());
        openWindow(0, WINDOW_BYTES);
    }

    /**
     * Begins a call that lasts as long as the connection, such as a watch. Later calls read its responses, and drop
     * them.
     */
    void stream(String method, Message request) throws IOException {
        begin(method, request, 0);
        out.flush();
    }

    /** @param method such as {@code KV/Range} */
    <M> M call(String method, Message request, Parser<M> type) throws IOException {
        return call(method, List.of(request), type).get(0);
    }

    /** Makes several calls concurrently, and returns their responses in the same order. */
    <M> List<M> call(String method, List<? extends Message> requests, Parser<M> type) throws IOException {
        Map<Integer, ByteArrayOutputStream> bodies = new LinkedHashMap<>();
        for (Message request : requests) {
            bodies.put(begin(method, request, END_STREAM), new ByteArrayOutputStream());
        }
        for (int open = bodies.size(); open > 0; ) {
            out.flush();
            open -= readFrame(bodies) ? 1 : 0;
        }
        out.flush();
        List<M> responses = new ArrayList<>();
        for (ByteArrayOutputStream body : bodies.values()) {
            if (body.size() < GrpcMessages.HEADER_BYTES) {
                throw new IOException(node + " has refused " + method);
            }
            responses.add(type.parseFrom(
                    body.toByteArray(), GrpcMessages.HEADER_BYTES, body.size() - GrpcMessages.HEADER_BYTES));
        }
        return responses;
    }

    private int begin(String method, Message request, int flags) throws IOException {
        HeaderMap headers = new HeaderMap()
                .put(new HttpString(":method"), "POST")
                .put(new HttpString(":scheme"), socket instanceof SSLSocket ? "https" : "http")
                .put(new HttpString(":path"), "/etcdserverpb." + method)
                .put(new HttpString(":authority"), node.getAuthority())
                .put(new HttpString("content-type"), "application/grpc")
                .put(new HttpString("user-agent"), "trivet-training")
                .put(new HttpString("te"), "trailers")
                .put(new HttpString("token"), token)
                .put(new HttpString("client-api-version"), "3.5.5");
        if (flags != END_STREAM) {
            headers.put(new HttpString("hasleader"), "true");
        } else if (ThreadLocalRandom.current().nextInt(8) > 0) {
            int micros = ThreadLocalRandom.current().nextInt(33_000_000, 34_000_000);
            headers.put(new HttpString("grpc-timeout"), micros + "u");
        }
        ByteBuffer block = ByteBuffer.allocate(HEADER_TABLE_BYTES);
        encoder.encode(headers, block);
        lastStream += 2;
        write(HEADERS, END_HEADERS, lastStream, Arrays.copyOf(block.array(), block.position()));
        if (ThreadLocalRandom.current().nextInt(8) == 0) {
            out.flush(); // a body may come later than its headers
        }
        write(DATA, flags, lastStream, GrpcMessages.encode(request));
        return lastStream;
    }

    /** Reads one frame, and returns whether it completed one of these calls. */
    private boolean readFrame(Map<Integer, ByteArrayOutputStream> bodies) throws IOException {
        int length = (in.readUnsignedShort() << Byte.SIZE) | in.readUnsignedByte();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = in.readNBytes(length);
        ByteArrayOutputStream body = bodies.get(stream);
        if (type == DATA) {
            if (body != null) {
                body.writeBytes(payload);
            }
            consume(0, length);
            consume(stream, length);
            ping();
        } else if (type == PING) {
            awaitsPing = false;
        } else if (type == SETTINGS && flags != ACK) {
            write(SETTINGS, ACK, 0, new byte[0]);
        }
        boolean isEnd = type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0);
        if (isEnd) {
            consumed.remove(stream);
        }
        return isEnd && body != null;
    }

    private void consume(int stream, int bytes) throws IOException {
        int all = consumed.merge(stream, bytes, Integer::sum);
        if (all >= WINDOW_BYTES / 4) {
            openWindow(stream, all);
        }
    }

    /** Go's client estimates the bandwidth with a ping when data arrives, unless one is in flight. */
    private void ping() throws IOException {
        if (!awaitsPing) {
            awaitsPing = true;
            openWindow(0, consumed.getOrDefault(0, 0));
            write(PING, 0, 0, BANDWIDTH_PING);
        }
    }

    private void openWindow(int stream, int bytes) throws IOException {
        consumed.remove(stream);
        if (bytes > 0) {
            write(
                    WINDOW_UPDATE,
                    0,
                    stream,
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
        }
    }

    private void write(int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeByte(payload.length >> Short.SIZE);
        out.writeShort(payload.length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
