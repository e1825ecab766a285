package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.undertow.server.HttpServerExchange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * How the messages of a {@link StreamedCall} are written. One that keeps an unfinished message serves one call.
 *
 * @param <Q> what the client sends
 */
interface StreamFormat<Q extends Message> {

    /** Takes what the client has sent, and returns the messages that are whole now. */
    List<Q> decode(ByteBuffer received);

    /** How much memory the message takes of which only a part was received; negative when there is none. */
    default int unfinishedBytes() {
        return -1;
    }

    /** Forgets that message. */
    default void discard() {}

    /**
     * Encodes a message, or a part of one.
     *
     * @param rest as in {@link StreamedCall#rest}
     */
    byte[] encode(Message part, boolean isFirst, long rest);

    /** How many bytes {@link #encode} makes of an element of a message's last field. Any thread. */
    int elementBytes(Message element);

    /** The end of the call: bytes behind the last message, or none where the exchange carries the status otherwise. */
    byte[] end(HttpServerExchange exchange, GrpcStatus status);
}
