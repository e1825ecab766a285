package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * A call in which both sides send messages for as long as it lasts. Everything is called on the connection's I/O thread, and must not block.
 *
 * @param <Q> what the client sends
 */
public interface StreamedCall<Q extends Message> {

    /** Takes the client's next message. */
    void received(Q message);

    /**
     * The client sends nothing more, and still reads. So most calls go on: gRPC's clients end a watch by cancelling the call, and those
     * of the gateway send one request, and read on.
     */
    default void halfClosed() {}

    /**
     * What to send next; null when there is nothing yet. The call wakes the stream by {@link MessageStream#wake} once there is something. Asked for only when
     * the client has taken everything before. A message that may be long needs {@link MessageStream#reserve} first.
     */
    @Nullable Message next();

    /**
     * How many bytes of the last message are still to come; 0 if it is whole. {@link #next} then returns them in parts. Each has only further elements
     * of the message's last field.
     */
    default long rest() {
        return 0;
    }

    /** The call is over, ended by the client or by this node: gives back what it holds. Called once. */
    void closed();
}
