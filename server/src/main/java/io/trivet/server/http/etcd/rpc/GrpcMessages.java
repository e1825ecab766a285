package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.PercentEncoding;
import io.trivet.server.http.response.Responder;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** gRPC's framing: a flag and a length before each message, and a status after the last. Stateless. */
public final class GrpcMessages {
    public static final String MEDIA_TYPE = "application/grpc";

    /** The size of a message's header: the compression flag and the length. */
    public static final int HEADER_BYTES = 1 + Integer.BYTES;

    private GrpcMessages() {}

    public static byte[] encode(Message message) {
        return encode(message, 0);
    }

    /** Encodes the beginning of a message, of which {@code rest} more bytes follow. */
    static byte[] encode(Message message, long rest) {
        int size = message.getSerializedSize();
        byte[] bytes = begin(Math.toIntExact(size + rest), size);
        try {
            message.writeTo(CodedOutputStream.newInstance(bytes, HEADER_BYTES, size));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // there is room for all of it
        }
        return bytes;
    }

    /**
     * Writes the header of a message.
     *
     * @param length the length of the whole message
     * @param room how many bytes to leave after the header
     */
    public static byte[] begin(int length, int room) {
        byte[] bytes = new byte[HEADER_BYTES + room];
        ByteBuffer.wrap(bytes).putInt(1, length);
        return bytes;
    }

    public static boolean isGrpc(HttpServerExchange exchange) {
        String type = exchange.getRequestHeaders().getFirst(Headers.CONTENT_TYPE);
        return type != null && type.startsWith(MEDIA_TYPE);
    }

    /**
     * The length of a request's body according to its first bytes; negative if they do not show how much memory it
     * needs.
     */
    public static long announcedLength(HttpServerExchange exchange, byte[] body, int size) {
        return size >= HEADER_BYTES && body[0] == 0 && isGrpc(exchange)
                ? HEADER_BYTES + Integer.toUnsignedLong(ByteBuffer.wrap(body).getInt(1))
                : -1;
    }

    /** The length of a request's whole body once it is decompressed. */
    public static long decodedLength(HttpServerExchange exchange, byte[] body, int size) {
        return size > 0 && body[0] != 0 && isGrpc(exchange) ? Math.max(size, gunzippedLength(body, size)) : size;
    }

    /** The uncompressed length, which is in the last four bytes of gzip (RFC 1952, 2.3.1). */
    private static long gunzippedLength(byte[] gzip, int size) {
        return size < Integer.BYTES
                ? 0
                : Integer.toUnsignedLong(
                        ByteBuffer.wrap(gzip).order(ByteOrder.LITTLE_ENDIAN).getInt(size - Integer.BYTES));
    }

    /**
     * Returns the single message of a body, decompressed but not decoded.
     *
     * @param body must not change afterwards, as the result shares its bytes
     * @param encoding the value of {@code grpc-encoding}; null without that header
     * @param maxBytes the maximum size after decompression
     */
    public static ByteString unframe(byte[] body, @Nullable String encoding, long maxBytes) {
        if (body.length < HEADER_BYTES || ByteBuffer.wrap(body).getInt(1) != body.length - HEADER_BYTES) {
            throw new GrpcStatus(Code.INTERNAL, "the body is not one whole message of gRPC").exception();
        }
        return plain(body[0] != 0, body, HEADER_BYTES, encoding, maxBytes);
    }

    /** Returns the message that fills an array from an offset on, decompressed but not decoded. */
    static ByteString plain(boolean isCompressed, byte[] bytes, int offset, @Nullable String encoding, long maxBytes) {
        return isCompressed
                ? UnsafeByteOperations.unsafeWrap(unpacked(bytes, offset, encoding, maxBytes))
                : UnsafeByteOperations.unsafeWrap(bytes, offset, bytes.length - offset);
    }

    /**
     * Decodes a message whose {@linkplain ProtobufParts parts} are counted. Unknown fields are dropped, as each would
     * take a hundred times its length.
     *
     * @param sharesBytes whether keys and values are views of the encoded message, which they then keep in memory
     */
    static <M extends Message> M decode(ByteString encoded, M prototype, boolean sharesBytes) {
        CodedInputStream in = encoded.newCodedInput();
        in.enableAliasing(sharesBytes);
        try {
            @SuppressWarnings("unchecked")
            M parsed = (M) DiscardUnknownFieldsParser.wrap(prototype.getParserForType())
                    .parseFrom(in);
            in.checkLastTagWas(0);
            return parsed;
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(e);
        }
    }

    static StatusException unreadable(IOException why) {
        return new GrpcStatus(Code.INTERNAL, "the message cannot be read: " + why.getMessage()).exception();
    }

    private static byte[] unpacked(byte[] bytes, int offset, @Nullable String encoding, long maxBytes) {
        if (!"gzip".equals(encoding)) {
            throw new GrpcStatus(Code.UNIMPLEMENTED, "messages can be compressed by gzip only, not by " + encoding)
                    .exception();
        }
        try (InputStream in = new SingleGzipMember(new ByteArrayInputStream(bytes, offset, bytes.length - offset))) {
            long length = Math.min(gunzippedLength(bytes, bytes.length), maxBytes);
            byte[] plain = in.readNBytes(Math.toIntExact(length + 1));
            if (plain.length > maxBytes) {
                throw EtcdErrors.TOO_LARGE.exception();
            } else if (plain.length > length) { // its memory was reserved for that length
                throw new IOException("it is longer than its last bytes say");
            }
            return plain;
        } catch (IOException e) {
            throw new GrpcStatus(Code.INTERNAL, "the message is not valid gzip: " + e.getMessage()).exception();
        }
    }

    /** Refuses a second member. The JDK's stream calls itself for each, so empty members would overflow the stack. */
    private static final class SingleGzipMember extends GZIPInputStream {
        private boolean isReading;

        SingleGzipMember(InputStream in) throws IOException {
            super(in);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (isReading) {
                throw new IOException("it has more than one member");
            }
            isReading = true;
            int count = super.read(into, offset, length);
            isReading = false;
            return count;
        }
    }

    /** The trailers that report a call's status. */
    public static Map<String, String> trailers(GrpcStatus status) {
        String code = String.valueOf(status.code().number());
        return status.text().isEmpty()
                ? Map.of("grpc-status", code)
                : Map.of("grpc-status", code, "grpc-message", percentEncoded(status.text()));
    }

    /** Everything but visible ASCII, and the percent sign, is written as UTF-8 in hexadecimal. */
    private static String percentEncoded(String text) {
        return PercentEncoding.encode(text.getBytes(StandardCharsets.UTF_8), c -> c >= ' ' && c <= '~' && c != '%');
    }

    /** Sets the status that is sent after the last message. */
    public static void endWith(HttpServerExchange exchange, GrpcStatus status) {
        Responder.putTrailers(exchange, trailers(status));
    }
}
