package io.trivet.server.transport;

import java.io.IOException;

/** Finds out who is at the other end of one connection that this node has opened. Nothing else is sent before. No method may block. */
public interface Handshake {
    @FunctionalInterface
    interface Source {
        /** The handshake of a new connection to this address. */
        Handshake to(String host, int port);
    }

    Message greeting();

    /**
     * Judges the response to the greeting, on the connection's I/O thread.
     *
     * @return false when the node may be asked, but is not known to be the right one. It is greeted once more after a second, and if that
     *     proves nothing either, the host is resolved again
     * @throws WrongPeerException when it is the wrong one
     * @throws IOException when the response does not say who it is
     */
    boolean verify(Message response) throws IOException;

    /** Whether the node that has responded is the wrong one by now. Called for each request, on any thread. */
    boolean isOutdated();
}
