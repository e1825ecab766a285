package io.trivet.client.http.wire;

import java.io.IOException;

/**
 * The server has ended a TLS handshake without objecting to anything in it, as a TCP balancer without a backend does. Like a refused
 * connection, that may pass.
 */
public final class AbortedHandshakeException extends IOException {
    AbortedHandshakeException(IOException cause) {
        super("the connection was closed during the TLS handshake", cause);
    }
}
