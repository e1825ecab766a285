package io.trivet.bench.crowd;

import com.google.protobuf.Message;
import io.trivet.bench.etcd.Rpc;
import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** gRPC frame by frame, for tests that decide about each stream's window. The connection's window never fills. Not thread-safe. */
final class RawCalls implements AutoCloseable {
    final RawHttp2 http2;
    private int lastStream = -1;

    RawCalls(URI server) throws IOException {
        http2 = RawHttp2.connect(server, "");
        http2.openWindow(0, 1 << 30);
    }

    /** Starts a call with a short request, and returns its stream. Only a watch stays open for further requests. */
    int start(String method, Message request) throws IOException {
        byte[] message = ByteBuffer.allocate(5 + request.getSerializedSize())
                .put((byte) 0)
                .putInt(request.getSerializedSize())
                .put(request.toByteArray())
                .array();
        lastStream += 2;
        http2.post(lastStream, "/" + Rpc.named(method).getFullMethodName(), "content-type", "application/grpc");
        http2.send(
                RawHttp2.DATA,
                method.equals("Watch") ? 0 : RawHttp2.END_STREAM,
                lastStream,
                new String(message, StandardCharsets.ISO_8859_1));
        return lastStream;
    }

    /**
     * Waits for the next DATA frame of a stream from {@code first} on.
     *
     * @throws IOException if the server ends such a stream, or the connection
     */
    Frame nextData(int first) throws IOException {
        while (true) {
            Frame frame = http2.next();
            if (frame.type() == RawHttp2.GOAWAY) {
                throw new IOException("the server sent GOAWAY");
            }
            if (frame.stream() < first) {
                continue;
            }
            if (frame.type() == RawHttp2.DATA) {
                return frame;
            } else if (frame.type() == RawHttp2.RST_STREAM || frame.endsStream()) {
                throw new IOException(
                        "the server " + (frame.endsStream() ? "ended" : "reset") + " stream " + frame.stream());
            }
        }
    }

    /** Reads at least this many bytes of the latest call, and discards those of earlier ones. */
    void receive(int bytes) throws IOException {
        for (int missing = bytes; missing > 0; ) {
            missing -= nextData(lastStream).payload().length;
        }
    }

    @Override
    public void close() throws IOException {
        http2.close();
    }
}
