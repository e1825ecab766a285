package io.trivet.server.raft.election;

import io.trivet.server.config.NodeConfig.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;

/**
 * Finds out whether a member's process has exited: its machine then refuses connections. The kernel still accepts them
 * for a process that hangs, and a machine that is down or partitioned does not respond: neither counts as exited.
 */
final class ProcessCheck {
    private static final int CONNECT_MILLIS = 200;

    /** Within this time a proxy closes a connection if there is no node behind it. A member waits for what it is sent. */
    private static final int CLOSE_MILLIS = 50;

    /** While a process exits, its kernel may accept a connection and then close it. */
    private static final int ATTEMPTS = 3;

    private ProcessCheck() {}

    /** Whether a member's Raft address refuses connections. Blocks for less than a second, if the host's name is known. */
    static boolean hasExited(Address member) {
        for (int i = 0; i < ATTEMPTS; i++) {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_MILLIS);
                if (!isClosedAtOnce(socket)) {
                    return false;
                }
            } catch (ConnectException e) {
                return true;
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    private static boolean isClosedAtOnce(Socket socket) {
        try {
            socket.setSoTimeout(CLOSE_MILLIS);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true; // reset
        }
    }
}
