package io.trivet.server.http.etcd.rpc;

import com.fasterxml.jackson.core.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Decodes base64 as the gateway's clients write it: in either alphabet of RFC 4648, with line breaks and any padding. It
 * takes the characters from the JSON parser's buffers, as a string of them would need several copies.
 */
final class GatewayBase64 extends Writer {
    /** The number of characters that are decoded at a time. A multiple of 4. */
    private static final int CHUNK = 4 << 10;

    private final ByteBuffer chunk;
    private final ByteBuffer decoded;
    private boolean isPadded;
    private boolean isStandard;
    private boolean isForUrls;

    private GatewayBase64(int length) {
        this.chunk = ByteBuffer.allocate(Math.min(length, CHUNK));
        this.decoded = ByteBuffer.allocate((int) (3L * length / 4));
    }

    /**
     * Decodes the parser's current string.
     *
     * @throws StatusException if it is not base64
     */
    static ByteString decode(JsonParser json) throws IOException {
        GatewayBase64 base64 = new GatewayBase64(json.getTextLength());
        json.getText(base64);
        base64.close();
        return UnsafeByteOperations.unsafeWrap(base64.decoded.flip());
    }

    @Override
    public void write(char[] text, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            char c = text[i];
            if (c == '=') {
                isPadded = true;
            } else if (c != '\r' && c != '\n') {
                require(!isPadded && c < 0x80);
                isStandard |= c == '+' || c == '/';
                isForUrls |= c == '-' || c == '_';
                if (!chunk.hasRemaining()) {
                    flush();
                }
                chunk.put((byte) c);
            }
        }
    }

    @Override
    public void flush() {
        require(!(isStandard && isForUrls));
        try {
            decoded.put((isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(chunk.flip()));
        } catch (IllegalArgumentException e) {
            throw notBase64();
        }
        chunk.clear();
    }

    /**
     * Decodes the rest. Every encoder leaves the spare bits of the last character zero (RFC 4648, section 3.5), whereas
     * most words that were not encoded do not.
     */
    @Override
    public void close() {
        int rest = chunk.position() % 4;
        require(rest < 2 || (rest == 2 ? "AQgw" : "AEIMQUYcgkosw048").indexOf(chunk.get(chunk.position() - 1)) >= 0);
        flush();
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw notBase64();
        }
    }

    private static StatusException notBase64() {
        return GatewayJson.malformed("keys and values are written in base64");
    }
}
