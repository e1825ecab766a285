package io.trivet.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import io.undertow.protocols.http2.HpackDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** A client of gRPC that sees each message and each end as it comes, of all calls on its connection. */
final class RawGrpc implements AutoCloseable {
    static final String PUT = "/etcdserverpb.KV/Put";
    static final String RANGE = "/etcdserverpb.KV/Range";
    static final String DELETE = "/etcdserverpb.KV/DeleteRange";
    static final String WATCH = "/etcdserverpb.Watch/Watch";
    static final String KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive";
    static final String AUTHENTICATE = "/etcdserverpb.Auth/Authenticate";

    private static final int HEADER_BYTES = 5;
    private static final int FRAME_BYTES = 16_000;

    final RawHttp2 http2;
    private final HpackDecoder headers = new HpackDecoder();
    private final Map<Integer, Part> parts = new HashMap<>();
    private final Set<Integer> unread = new HashSet<>();
    private final Queue<Received> received = new ArrayDeque<>();
    private int latest = -1;

    /** What has come of a message. */
    private static final class Part extends ByteArrayOutputStream {
        ByteBuffer bytes() {
            return ByteBuffer.wrap(buf, 0, count);
        }

        /** Drops what was read. */
        void keep(ByteBuffer rest) {
            int length = rest.remaining();
            System.arraycopy(buf, rest.position(), buf, 0, rest.position() == 0 ? 0 : length);
            count = length;
        }
    }

    /**
     * What has come.
     *
     * @param stream 0 for the whole connection
     * @param message null at the end of a call
     * @param end the code and the text of a status, or the frame that has ended the call and its number
     */
    record Received(int stream, byte[] message, String end) {
        <M extends Message> M as(Parser<M> type) throws IOException {
            if (message == null) {
                throw new IOException("call " + stream + " has ended: " + end);
            }
            return type.parseFrom(message);
        }
    }

    RawGrpc(int port) throws IOException {
        http2 = new RawHttp2(TestTls.connect(port));
    }

    /** @param timeout how long to wait for each frame */
    RawGrpc(int port, Duration timeout) throws IOException {
        Socket socket = TestTls.connect(port);
        http2 = new RawHttp2(socket);
        socket.setSoTimeout((int) timeout.toMillis());
    }

    /** Begins a call; returns its stream. */
    int begin(String method, String... metadata) throws IOException {
        latest += 2;
        List<String> headers = new ArrayList<>(List.of("content-type", "application/grpc"));
        headers.addAll(List.of(metadata));
        http2.post(latest, method, headers.toArray(String[]::new));
        return latest;
    }

    void send(int stream, Message message) throws IOException {
        String text = text(message);
        for (int from = 0; from < text.length(); from += FRAME_BYTES) {
            int to = Math.min(text.length(), from + FRAME_BYTES);
            http2.send(RawHttp2.DATA, 0, stream, text.substring(from, to));
        }
    }

    /** Sends nothing more in a call. */
    void end(int stream) throws IOException {
        http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, stream, "");
    }

    /** A message as gRPC writes it; one character is one byte. */
    static String text(Message message) {
        byte[] bytes = message.toByteArray();
        return new String(
                ByteBuffer.allocate(HEADER_BYTES + bytes.length)
                        .put((byte) 0)
                        .putInt(bytes.length)
                        .put(bytes)
                        .array(),
                StandardCharsets.ISO_8859_1);
    }

    static PutRequest putOf(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    static WatchRequest watchOf(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build();
    }

    /** Returns the revision. */
    long put(PutRequest put) throws IOException {
        return call(PUT, put, PutResponse.parser()).getHeader().getRevision();
    }

    /** Sends the only message of a new call; returns its stream. */
    int request(String method, Message message, String... metadata) throws IOException {
        int stream = begin(method, metadata);
        send(stream, message);
        end(stream);
        return stream;
    }

    /** Makes a whole call of one message. */
    <M extends Message> M call(String method, Message message, Parser<M> type) throws IOException {
        int stream = request(method, message);
        M answer = next(stream).as(type);
        Received end = next(stream);
        if (!end.end().equals("0 ")) {
            throw new IOException(method + " has ended with " + end);
        }
        return answer;
    }

    /** Waits until the first bytes of an answer have come. */
    void awaitBeginning(int stream) throws IOException {
        while (!parts.containsKey(stream)) {
            take(http2.next());
        }
    }

    /** Reads nothing more of a call. */
    void leaveUnread(int stream) {
        unread.add(stream);
    }

    /** What comes next in a call. What comes in others meanwhile is kept for them. */
    Received next(int stream) throws IOException {
        while (true) {
            for (Received one : received) {
                if (one.stream() == stream) {
                    received.remove(one);
                    return one;
                }
            }
            take(http2.next());
        }
    }

    /** What comes next. */
    Received next() throws IOException {
        while (received.isEmpty()) {
            take(http2.next());
        }
        return received.remove();
    }

    private void take(Frame frame) throws IOException {
        int stream = frame.stream();
        switch (frame.type()) {
            case RawHttp2.DATA -> {
                int length = frame.payload().length;
                if (length > 0) {
                    http2.openWindow(0, length);
                    if (!unread.contains(stream) && !frame.endsStream()) {
                        http2.openWindow(stream, length);
                    }
                }
                add(stream, frame.payload());
            }
            case RawHttp2.HEADERS -> {
                Map<String, String> fields = fields(frame.payload());
                if (frame.endsStream()) {
                    received.add(new Received(
                            stream, null, fields.get("grpc-status") + " " + fields.getOrDefault("grpc-message", "")));
                }
            }
            case RawHttp2.RST_STREAM -> received.add(new Received(stream, null, "RST_STREAM " + number(frame, 0)));
            case RawHttp2.GOAWAY -> received.add(new Received(0, null, "GOAWAY " + number(frame, 0)));
            default -> {} // settings, windows and pings
        }
    }

    private static int number(Frame frame, int at) {
        return ByteBuffer.wrap(frame.payload()).getInt(at);
    }

    private Map<String, String> fields(byte[] block) throws IOException {
        Map<String, String> fields = new HashMap<>();
        headers.setHeaderEmitter((name, value, neverIndex) -> fields.put(name.toString(), value));
        try {
            headers.decode(ByteBuffer.wrap(block), false);
        } catch (io.undertow.protocols.http2.HpackException e) {
            throw new IOException(e);
        }
        return fields;
    }

    private void add(int stream, byte[] data) throws IOException {
        Part part = parts.computeIfAbsent(stream, same -> new Part());
        part.write(data);
        ByteBuffer all = part.bytes();
        while (all.remaining() >= HEADER_BYTES && all.remaining() >= HEADER_BYTES + all.getInt(all.position() + 1)) {
            byte[] message = new byte[all.getInt(all.position() + 1)];
            all.position(all.position() + HEADER_BYTES).get(message);
            received.add(new Received(stream, message, ""));
        }
        part.keep(all);
    }

    @Override
    public void close() throws IOException {
        http2.close();
    }
}
