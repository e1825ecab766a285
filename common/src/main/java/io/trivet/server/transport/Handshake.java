package io.trivet.server.transport;

import io.trivet.server.tls.CertificateNames;
import java.io.IOException;

/** Verifies the peer's identity on one outgoing connection, before any other request is sent. No method may block. */
public interface Handshake {
    @FunctionalInterface
    interface Source {
        /** The handshake of a new connection to this address. */
        Handshake to(String host, int port);

        /**
         * Checks the certificate of the node at this address, before anything is sent to it.
         *
         * @throws IOException when it is not a member's
         */
        default void checkCertificate(String host, int port, CertificateNames peer) throws IOException {}
    }

    Message greeting();

    /**
     * Checks the response to the greeting, on the connection's I/O thread.
     *
     * @return false when the node may be sent requests, but is not proven to be the right one. It is greeted again
     *     after a second, and if that proves nothing either, the host is resolved again
     * @throws WrongPeerException when it is the wrong node
     * @throws OldPeerException when its release is too old
     * @throws IOException when the response does not identify the node
     */
    boolean verify(Message response) throws IOException;

    /** Whether the node that has responded has since become the wrong one. Called for each request, on any thread. */
    boolean isOutdated();
}
