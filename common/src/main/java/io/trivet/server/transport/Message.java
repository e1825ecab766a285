package io.trivet.server.transport;

import java.nio.ByteBuffer;

/**
 * A message from one member to another.
 *
 * @param type determines how to read the body; from 1 to 127
 * @param tail is sent after the body without being copied, and arrives as the end of the body. Its bytes must never change, as they may
 *     be sent much later
 */
public record Message(int type, byte[] body, ByteBuffer tail) {
    private static final ByteBuffer NO_TAIL = ByteBuffer.allocate(0);

    /** Starts a connection, and later checks that the peer is alive: it responds with the same message. */
    static final Message HELLO = new Message(0, new byte[0]);

    public Message(int type, byte[] body) {
        this(type, body, NO_TAIL);
    }
}
