package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional streaming call. All methods are called on the connection's I/O thread, and must not block.
 *
 * @param <Q> the type of the client's messages
 */
public interface StreamedCall<Q extends Message> {

    /** Handles the client's next message. */
    void received(Q message);

    /**
     * Called when the client has finished sending, but still reads. Most calls continue: gRPC clients stop a watch by
     * cancelling the call, and gateway clients send one request and keep reading.
     */
    default void halfClosed() {}

    /**
     * What to send next; null when there is nothing yet. The call wakes the stream by {@link MessageStream#wake} once
     * there is something. Called only when the client has accepted all earlier messages. A message that may be long
     * needs {@link io.trivet.server.http.response.Sender#reserve} first.
     */
    @Nullable Message next();

    /**
     * How many bytes of the last message are still to come; 0 if it is complete. {@link #next} then returns them in
     * parts. Each has only further elements of the message's last field.
     */
    default long rest() {
        return 0;
    }

    /** Releases the call's resources. Called once, when the client or this node has closed it. */
    void closed();
}
