package io.trivet.server.transport;

import io.trivet.server.concurrent.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Finds out whether a node's process responds at a Raft address, even if the two nodes do not accept each other's
 * certificates, or only one of them uses TLS. An open port is no proof: a frozen process has one, and so has a proxy
 * without a node behind it. Stateless.
 */
public final class ListenerProbe {

    private static final long CALL = 0x70726F6265L;

    /** An empty ClientHello, which TLS refuses with an alert (RFC 8446, 5.1 and 6). */
    private static final byte[] EMPTY_HANDSHAKE = {22, 3, 3, 0, 4, 1, 0, 0, 0};

    private static final byte[] ALERT = {21, 3};

    private ListenerProbe() {}

    /** Probes an address. Blocks until the deadline at most, apart from resolving the host's name. */
    public static boolean isResponsive(String host, int port, Deadline deadline) {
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

    /** The remaining time as a socket timeout: at least 1, as 0 means none. */
    private static int millis(Deadline deadline) {
        return (int) Math.max(1, deadline.remainingMillis());
    }
}
