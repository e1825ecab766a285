package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessCheckTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1", "localhost"})
    void when_nobodyListens_then_theProcessHasEnded(String host) {
        assertTrue(ProcessCheck.hasExited(new Address(host, FreePorts.one())));
    }

    /** As with a process that hangs: its kernel accepts connections, and nobody reads from them. */
    @Test
    void when_connectionsAreAccepted_then_theProcessLives() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            assertFalse(ProcessCheck.hasExited(new Address("127.0.0.1", server.getLocalPort())));
        }
    }

    @Test
    void when_aProxyHasNobodyBehindIt_then_theProcessHasEnded() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread closing = new Thread(() -> closeAll(proxy));
            closing.setDaemon(true);
            closing.start();
            Address member = new Address("127.0.0.1", proxy.getLocalPort());
            Poll.until(() -> ProcessCheck.hasExited(member)); // a busy machine may close a connection too late
        }
    }

    private static void closeAll(ServerSocket proxy) {
        try {
            while (true) {
                proxy.accept().close();
            }
        } catch (IOException e) {
            return; // closed
        }
    }

    /** As on a busy machine, or where a network loses everything. */
    @Test
    void when_nothingIsAnswered_then_theProcessMayLive() throws IOException {
        List<Socket> queue = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            while (connects(full, queue)) {
                // until the kernel does not answer any more
            }
            assertFalse(ProcessCheck.hasExited(new Address("127.0.0.1", full.getLocalPort())));
        } finally {
            for (Socket socket : queue) {
                socket.close();
            }
        }
    }

    private static boolean connects(ServerSocket to, List<Socket> queue) throws IOException {
        Socket socket = new Socket();
        queue.add(socket);
        try {
            socket.connect(to.getLocalSocketAddress(), 300);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }
}
