package io.trivet.server.transport;

import io.trivet.server.concurrent.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/** Creates the connections to other members, and closes them all. Thread-safe. */
public final class PeerConnections implements AutoCloseable {
    /**
     * Connecting to a member that cannot be reached takes a thread for seconds. No cluster has more members than this
     * to reach.
     */
    private static final int CONNECTORS = 8;

    private final Scheduler scheduler;
    private final IoThreads threads;
    private final @Nullable TlsConnections tls;
    private final Handshake.@Nullable Source handshakes;
    private final ExecutorService connectors;

    /** Each connection, with the callback that makes its owner drop it. */
    private final Map<PeerConnection, Runnable> made = new ConcurrentHashMap<>();

    /**
     * @param threads receive the responses
     * @param tls null for plaintext
     * @param handshakes null to accept any node
     */
    public PeerConnections(
            Scheduler scheduler,
            IoThreads threads,
            @Nullable TlsConnections tls,
            Handshake.@Nullable Source handshakes) {
        this.scheduler = scheduler;
        this.threads = threads;
        this.tls = tls;
        this.handshakes = handshakes;
        this.connectors = scheduler.pool("trivet-connect", CONNECTORS);
    }

    /**
     * Creates a connection; nothing is opened yet.
     *
     * @param connected runs each time that it has been opened; must not block
     * @param dropped runs once it has been disconnected and unused for ten seconds, as after the removal of a member. The next
     *     message needs a new connection
     */
    public PeerConnection to(String host, int port, Runnable connected, Runnable dropped) {
        PeerConnection connection =
                new PeerConnection(scheduler, threads, connectors, tls, handshakes, host, port, connected);
        made.put(connection, dropped);
        return connection;
    }

    /**
     * Pings the open connections, and drops unused ones. Must be called every ten seconds: firewalls drop idle
     * connections, and the peer's machine may be dead.
     */
    public void keepAlive() {
        made.forEach((connection, dropped) -> {
            if (connection.closeIfUnused()) {
                made.remove(connection);
                dropped.run();
            } else {
                connection.keepAlive();
            }
        });
    }

    @Override
    public void close() {
        connectors.shutdown();
        made.keySet().forEach(PeerConnection::close);
    }
}
