package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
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
     * Reads the single message of a body.
     *
     * @param body must not change afterwards, as the message shares its bytes
     * @param encoding the value of {@code grpc-encoding}; null without that header
     * @param maxBytes the maximum size after decompression
     */
    public static <M extends Message> M decode(byte[] body, M prototype, @Nullable String encoding, long maxBytes) {
        if (body.length < HEADER_BYTES || ByteBuffer.wrap(body).getInt(1) != body.length - HEADER_BYTES) {
            throw new GrpcStatus(Code.INTERNAL, "the body is not one whole message of gRPC").exception();
        }
        return decode(body[0] != 0, ByteBuffer.wrap(body).position(HEADER_BYTES), prototype, encoding, maxBytes);
    }

    /** Reads a message without its header. It shares the buffer's bytes, which must not change afterwards. */
    public static <M extends Message> M decode(
            boolean isCompressed, ByteBuffer message, M prototype, @Nullable String encoding, long maxBytes) {
        ByteBuffer plain = isCompressed ? unpacked(message, encoding, maxBytes) : message;
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(plain).newCodedInput();
        in.enableAliasing(true);
        try {
            @SuppressWarnings("unchecked")
            M parsed = (M) prototype.getParserForType().parseFrom(in);
            in.checkLastTagWas(0);
            return parsed;
        } catch (InvalidProtocolBufferException e) {
            throw new GrpcStatus(Code.INTERNAL, "the message cannot be read: " + e.getMessage()).exception();
        }
    }

    private static ByteBuffer unpacked(ByteBuffer message, @Nullable String encoding, long maxBytes) {
        if (!"gzip".equals(encoding)) {
            throw new GrpcStatus(Code.UNIMPLEMENTED, "messages can be compressed by gzip only, not by " + encoding)
                    .exception();
        }
        byte[] packed = new byte[message.remaining()];
        message.get(packed);
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
            long length = Math.min(gunzippedLength(packed, packed.length), maxBytes);
            byte[] plain = in.readNBytes(Math.toIntExact(length + 1));
            if (plain.length > maxBytes) {
                throw EtcdErrors.TOO_LARGE.exception();
            } else if (plain.length > length) { // its memory was reserved for that length
                throw new IOException("it is longer than its last bytes say");
            }
            return ByteBuffer.wrap(plain);
        } catch (IOException e) {
            throw new GrpcStatus(Code.INTERNAL, "the message is not valid gzip: " + e.getMessage()).exception();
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
