package io.trivet.server.transport;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.TlsException;
import io.trivet.server.tls.TlsFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.function.LongConsumer;
import org.xnio.StreamConnection;

/** Adds TLS to the connections of either clients or members. Thread-safe. */
public final class TlsConnections implements AutoCloseable {
    private static final Duration REFRESH = Duration.ofSeconds(1);

    private final TlsFiles files;
    private final ExecutorService pool;
    private final HandshakeQueue computations;
    private final TimerThread timer;

    private TlsConnections(Scheduler scheduler, String name, TlsFiles files, int threads) {
        this.files = files;
        this.pool = scheduler.pool(name, threads, threads);
        this.computations = new HandshakeQueue(pool);
        this.timer = scheduler.timer(name + "-files");
        timer.every(REFRESH, files::refresh);
    }

    /**
     * Reads the certificate and key, and reloads them when they change.
     *
     * @param section the section of the configuration, for messages
     * @param threads how many handshakes may be computed at the same time
     * @throws TlsException when the files cannot be used
     */
    public static TlsConnections open(Scheduler scheduler, String section, NodeConfig.Tls config, int threads)
            throws TlsException {
        return new TlsConnections(
                scheduler, "trivet-" + section.replace('.', '-'), TlsFiles.open(section, config), threads);
    }

    /** Whether plaintext connections are allowed too. */
    public boolean isOptional() {
        return files.isOptional();
    }

    /** See {@link TlsFiles#expiry}. */
    public Instant certificateExpiry() {
        return files.expiry();
    }

    /**
     * Runs the handshake on an incoming connection, which it owns until the outcome is known.
     *
     * @param memory receives each change of the bytes that TLS buffers for the connection, on any thread. They are at most one
     *     record that has arrived, and four that the socket has not accepted. Closing the connection reports no change
     * @param protocols the application protocols for ALPN, the preferred first; none when there is no choice
     */
    public void accept(
            StreamConnection connection,
            Duration limit,
            LongConsumer memory,
            TlsHandshake.Outcome outcome,
            String... protocols) {
        new TlsHandshake(connection, files, files.accepting(protocols), computations, memory, outcome).start(limit);
    }

    /** Runs the handshake on an outgoing connection, which it owns until the outcome is known. */
    void connect(StreamConnection connection, Duration limit, TlsHandshake.Outcome outcome) {
        new TlsHandshake(connection, files, files.connecting(), computations, bytes -> {}, outcome).start(limit);
    }

    @Override
    public void close() {
        timer.close();
        pool.shutdown();
    }
}
