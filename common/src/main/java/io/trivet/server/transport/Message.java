package io.trivet.server.transport;

/**
 * A message from one member to another.
 *
 * @param type determines how to read the body; from 1 to 127
 */
public record Message(int type, byte[] body) {
    /** Starts a connection, and later checks that the peer is alive: it responds with the same message. */
    static final Message HELLO = new Message(0, new byte[0]);
}
