package io.trivet.server.memory;

import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;

/**
 * A connection to a node.
 *
 * @param socket TLS on the transport, or the transport itself
 */
record Wire(Socket transport, Socket socket) implements Closeable {
    /** Closes only the transport, as TLS would wait for a write that is blocked. */
    @Override
    public void close() throws IOException {
        transport.close();
    }
}
