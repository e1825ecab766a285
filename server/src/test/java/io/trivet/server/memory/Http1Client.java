package io.trivet.server.memory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/** A client of HTTP/1.1 and WebSocket. */
final class Http1Client implements Client {
    private static final int WRITE_BYTES = 16 << 10;

    private final Wire wire;
    private final AtomicLong writes = new AtomicLong();
    private String status;

    Http1Client(Wire wire) {
        this.wire = wire;
    }

    @Override
    public void send(Request request, Runnable beforeLastByte) throws IOException {
        String rest = request.body();
        if (request.method().equals(Load.WEB_SOCKET)) {
            write(head("GET", request) + "Upgrade: websocket\r\nConnection: upgrade\r\nSec-WebSocket-Version: 13\r\n"
                    + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
            isServed();
        } else {
            rest = head(request.method(), request) + "Content-Length: " + rest.length() + "\r\n\r\n" + rest;
        }
        write(rest.substring(0, rest.length() - 1));
        beforeLastByte.run();
        write(rest.substring(rest.length() - 1));
    }

    private static String head(String method, Request request) {
        StringBuilder head = new StringBuilder(method + " " + request.target() + " HTTP/1.1\r\nHost: x\r\n");
        request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        return head.toString();
    }

    /** A WebSocket message in one frame, whose mask is zero (RFC 6455, 5.2). */
    static String frame(String text) {
        int length = text.length();
        ByteBuffer head = ByteBuffer.allocate(14).put((byte) 0x81);
        if (length < 126) {
            head.put((byte) (0x80 | length));
        } else if (length <= 0xffff) {
            head.put((byte) 0xfe).putShort((short) length);
        } else {
            head.put((byte) 0xff).putLong(length);
        }
        return new String(head.array(), 0, head.putInt(0).position(), StandardCharsets.ISO_8859_1) + text;
    }

    private void write(String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        for (int at = 0; at < bytes.length; at += WRITE_BYTES) {
            wire.socket().getOutputStream().write(bytes, at, Math.min(WRITE_BYTES, bytes.length - at));
            writes.incrementAndGet();
        }
    }

    @Override
    public boolean isServed() throws IOException {
        if (status == null) {
            status = new String(wire.socket().getInputStream().readNBytes(12), StandardCharsets.ISO_8859_1);
        }
        return status.matches("HTTP/1.1 (101|2..)");
    }

    @Override
    public long progress() {
        return writes.get();
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
