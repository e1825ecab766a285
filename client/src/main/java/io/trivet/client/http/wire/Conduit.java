package io.trivet.client.http.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** The bytes of a connected socket, with or without TLS. Used by the I/O thread; nothing blocks. */
interface Conduit {
    /** What a handshake waits for. */
    enum Need {
        READ,
        WRITE,
        /** {@link #runTasks} must run on another thread. No other method may be called meanwhile. */
        TASKS,
        NOTHING
    }

    /** Continues the handshake as far as it can. */
    default Need handshake(ByteBuffer scratch) throws IOException {
        return Need.NOTHING;
    }

    /** Verifies certificates and computes keys, which takes milliseconds and may block. */
    default void runTasks() {}

    /**
     * Appends what has arrived. Returns false at the end of the input. The buffer may have new bytes even then, and
     * after an exception.
     */
    boolean read(ByteBuffer into) throws IOException;

    /** Whether the input has ended without the {@code close_notify} that only the peer can send. Plain TCP has no such proof. */
    default boolean mayBeTruncated() {
        return false;
    }

    /** Writes as much as the socket accepts. */
    void write(ByteBuffer... data) throws IOException;

    /** Writes the bytes that this conduit has taken and still holds. Returns whether none are left. */
    default boolean flush() throws IOException {
        return true;
    }

    /** Notifies the peer that the connection is closing, if the socket accepts that at once. */
    default void shutdown() throws IOException {}

    static Conduit plain(SocketChannel socket) {
        return new Conduit() {
            @Override
            public boolean read(ByteBuffer into) throws IOException {
                return socket.read(into) >= 0;
            }

            @Override
            public void write(ByteBuffer... data) throws IOException {
                socket.write(data);
            }
        };
    }
}
