package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.trivet.server.http.message.PartLimit;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Messages as gRPC writes them. */
final class GrpcStreamFormat<Q extends Message> implements StreamFormat<Q> {
    private static final byte[] NOTHING = {};

    private final Q prototype;
    private final @Nullable String encoding;
    private final int maxBytes;
    private final ByteBuffer header = ByteBuffer.allocate(GrpcMessages.HEADER_BYTES);

    /**
     * The bytes of the current message received so far. The array grows as they arrive, so that a length alone takes no
     * memory.
     */
    private byte[] message = NOTHING;

    private int received;

    /**
     * @param prototype the default instance of the client's messages
     * @param encoding the value of {@code grpc-encoding}; null without that header
     * @param maxBytes the maximum size of a message
     */
    public GrpcStreamFormat(Q prototype, @Nullable String encoding, int maxBytes) {
        this.prototype = prototype;
        this.encoding = encoding;
        this.maxBytes = maxBytes;
    }

    @Override
    public void decode(ByteBuffer from, Consumer<Q> whole) {
        while (true) {
            while (header.hasRemaining() && from.hasRemaining()) {
                header.put(from.get());
            }
            if (header.hasRemaining()) {
                return;
            }
            int length = header.getInt(1);
            if (length < 0 || length > maxBytes) {
                throw EtcdErrors.TOO_LARGE.exception();
            }
            take(from, length);
            if (received < length) {
                return;
            }
            ByteString encoded = GrpcMessages.plain(header.get(0) != 0, message, 0, encoding, maxBytes);
            ProtobufParts.count(encoded, prototype.getDescriptorForType(), PartLimit.FEW);
            Q decoded = GrpcMessages.decode(encoded, prototype, false); // a watch keeps its request
            discard();
            whole.accept(decoded);
        }
    }

    @Override
    public int unfinishedBytes() {
        return header.position() == 0 ? -1 : message.length;
    }

    @Override
    public void discard() {
        header.clear();
        message = NOTHING;
        received = 0;
    }

    private void take(ByteBuffer from, int length) {
        int count = Math.min(length - received, from.remaining());
        if (message.length < received + count) {
            message = Arrays.copyOf(message, Math.min(length, 2 * (received + count)));
        }
        from.get(message, received, count);
        received += count;
    }

    @Override
    public byte[] encode(Message part, boolean isFirst, long rest) {
        return isFirst ? GrpcMessages.encode(part, rest) : part.toByteArray();
    }

    /** The numbers of all fields are below 16, so each tag is one byte. */
    @Override
    public int elementBytes(Message element) {
        return 1 + CodedOutputStream.computeMessageSizeNoTag(element);
    }

    @Override
    public byte[] end(HttpServerExchange exchange, GrpcStatus status) {
        GrpcMessages.endWith(exchange, status);
        return NOTHING;
    }
}
