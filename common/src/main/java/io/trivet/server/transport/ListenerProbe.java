package io.trivet.server.transport;

import io.trivet.server.concurrent.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds out whether a node's process answers at a Raft address, also if the two nodes accept no certificate of each other, or only one of
 * them uses TLS. An open port is no proof: a frozen process has one, and so has a proxy without a node behind it. Stateless.
 */
public final class ListenerProbe {

    private static final long CALL = 0x70726F6265L;

    /** An empty ClientHello, which TLS refuses with an alert (RFC 8446, 5.1 and 6). */
    private static final byte[] EMPTY_HANDSHAKE = {22, 3, 3, 0, 4, 1, 0, 0, 0};

    private static final byte[] ALERT = {21, 3};

    private ListenerProbe() {}

    /** Blocks until the deadline at most, if the host's name is known. */
    public static boolean answers(String host, int port, Deadline deadline) {
        InetSocketAddress address = new InetSocketAddress(host, port);
        byte[] echo = ByteBuffer.allocate(Long.BYTES).putLong(CALL).array();
        return responds(address, FrameConnection.greeting(CALL), echo, deadline)
                || responds(address, EMPTY_HANDSHAKE, ALERT, deadline);
    }

    private static boolean responds(InetSocketAddress address, byte[] request, byte[] beginning, Deadline deadline) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, millis(deadline));
            socket.setSoTimeout(millis(deadline));
            socket.getOutputStream().write(request);
            return Arrays.equals(beginning, socket.getInputStream().readNBytes(beginning.length));
        } catch (IOException e) {
            return false;
        }
    }

    /** For a socket, 0 is for ever. */
    private static int millis(Deadline deadline) {
        return (int) Math.max(1, deadline.remainingMillis());
    }
}
