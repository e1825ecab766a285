package io.trivet.junit.internal;

import io.trivet.junit.internal.ProxyLink.Traffic;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Copies one client's connection to a node, and back. A fault loses the close of a direction like its bytes, as in a
 * real network.
 */
final class Relay {
    private static final int BUFFER_BYTES = 16 << 10;

    // RFC 9113, 3.4, 4.1 and 6.9
    private static final byte[] HTTP2_PREFACE = "PRI ".getBytes(StandardCharsets.US_ASCII);
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int WINDOW_UPDATE = 8;

    private final Socket client;
    private final Socket node = new Socket(Proxy.NO_PROXY);
    private final URI address;
    private final ProxyLink link;
    private final AtomicInteger openDirections = new AtomicInteger(2);

    Relay(Socket client, URI address, ProxyLink link) {
        this.client = client;
        this.address = address;
        this.link = link;
    }

    void start(ThreadFactory threads) {
        threads.newThread(() -> connect(threads)).start();
    }

    private void connect(ThreadFactory threads) {
        try {
            client.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            InputStream requests = new BufferedInputStream(client.getInputStream());
            requests.mark(HTTP2_PREFACE.length);
            boolean isHttp2 = Arrays.equals(HTTP2_PREFACE, requests.readNBytes(HTTP2_PREFACE.length));
            requests.reset();
            node.connect(new InetSocketAddress(address.getHost(), address.getPort()));
            InputStream responses = new BufferedInputStream(node.getInputStream());
            threads.newThread(() -> copy(responses, client, Traffic.RESPONSE, isHttp2))
                    .start();
            copy(requests, node, Traffic.REQUEST, false);
        } catch (IOException e) { // such as while the node is down
            close();
        }
    }

    private void copy(InputStream from, Socket to, Traffic traffic, boolean byFrames) {
        try {
            for (byte[] next = read(from, byFrames); next.length > 0; next = read(from, byFrames)) {
                if (link.passes(this, byFrames && isControl(next) ? Traffic.CONTROL : traffic)) {
                    to.getOutputStream().write(next);
                }
            }
            if (link.passes(this, traffic)) {
                to.shutdownOutput();
            }
        } catch (IOException e) {
            if (link.passes(this, traffic)) {
                close();
            }
        }
        if (openDirections.decrementAndGet() == 0) {
            close();
        }
    }

    /** Reads the next bytes, or one frame. Returns none at the end of the input. */
    private static byte[] read(InputStream from, boolean byFrames) throws IOException {
        if (!byFrames) {
            byte[] buffer = new byte[BUFFER_BYTES];
            return Arrays.copyOf(buffer, Math.max(0, from.read(buffer)));
        }
        byte[] header = from.readNBytes(FRAME_HEADER_BYTES);
        if (header.length < FRAME_HEADER_BYTES) {
            return new byte[0];
        }
        byte[] payload = from.readNBytes(ByteBuffer.wrap(header).getInt() >>> Byte.SIZE);
        return ByteBuffer.allocate(header.length + payload.length)
                .put(header)
                .put(payload)
                .array();
    }

    /** gRPC sends nothing before the server's settings, and no long request without window updates. */
    private static boolean isControl(byte[] frame) {
        int type = frame[3];
        int stream = ByteBuffer.wrap(frame).getInt(5);
        return stream == 0 || type == WINDOW_UPDATE;
    }

    void close() {
        closeQuietly(client);
        closeQuietly(node);
        link.remove(this);
    }

    static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // nothing more can be done with it
        }
    }
}
