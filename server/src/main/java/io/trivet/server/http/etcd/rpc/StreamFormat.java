package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The wire format of the messages of a {@link StreamedCall}. An instance that buffers an unfinished message serves only
 * one call.
 *
 * @param <Q> the type of the client's messages
 */
interface StreamFormat<Q extends Message> {

    /** Consumes the received bytes, and passes on each message that is complete now. */
    void decode(ByteBuffer received, Consumer<Q> whole);

    /** The memory held by a partly received message; negative when there is none. */
    default int unfinishedBytes() {
        return -1;
    }

    /** Discards the partly received message. */
    default void discard() {}

    /**
     * Encodes a message, or a part of one.
     *
     * @param rest as in {@link StreamedCall#rest}
     */
    byte[] encode(Message part, boolean isFirst, long rest);

    /** The size that {@link #encode} gives an element of a message's last field. May be called on any thread. */
    int elementBytes(Message element);

    /**
     * Encodes the end of the call: the bytes after the last message, or none if the exchange carries the status in
     * another way.
     */
    byte[] end(HttpServerExchange exchange, GrpcStatus status);
}
