package io.trivet.server.transport;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.tls.TlsException;
import io.trivet.server.tls.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import javax.net.ssl.SSLSession;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;

/** Puts TLS on the connections of one kind, clients' or members'. Thread-safe. */
public final class TlsConnections implements AutoCloseable {
    private static final Duration REFRESH = Duration.ofSeconds(1);
    private static final int MAX_WAITING = 10_000;

    private final TlsFiles files;
    private final ExecutorService computations;
    private final TimerThread timer;

    private TlsConnections(Scheduler scheduler, String name, TlsFiles files, int threads) {
        this.files = files;
        this.computations = scheduler.pool(name, threads, MAX_WAITING);
        this.timer = scheduler.timer(name + "-files");
        timer.every(REFRESH, files::refresh);
    }

    /**
     * Reads the certificate and key, and looks for new ones from then on.
     *
     * @param section of the configuration, for messages
     * @param threads how many handshakes may be computed at the same time
     * @throws TlsException when the files cannot be used
     */
    public static TlsConnections open(Scheduler scheduler, String section, NodeConfig.Tls config, int threads)
            throws TlsException {
        return new TlsConnections(
                scheduler, "trivet-" + section.replace('.', '-'), TlsFiles.open(section, config), threads);
    }

    /** Whether connections may do without TLS. */
    public boolean isOptional() {
        return files.isOptional();
    }

    /** When the certificate in use expires. */
    public Instant certificateExpiry() {
        return files.expiry();
    }

    /**
     * Takes over a connection that the other side has opened, until the outcome is known.
     *
     * @param protocols that can be spoken inside, the preferred first; none when there is no choice
     */
    public void accept(StreamConnection connection, Duration limit, TlsHandshake.Outcome outcome, String... protocols) {
        TlsHandshake.start(connection, files.accepting(protocols), computations, limit, new Checked(outcome));
    }

    /** Takes over a connection that this node has opened, until the outcome is known. */
    void connect(StreamConnection connection, Duration limit, TlsHandshake.Outcome outcome) {
        TlsHandshake.start(connection, files.connecting(), computations, limit, new Checked(outcome));
    }

    /** Passes a connection on only if the other side is allowed, and before anything is read from it. */
    private final class Checked implements TlsHandshake.Outcome {
        private final TlsHandshake.Outcome next;

        Checked(TlsHandshake.Outcome next) {
            this.next = next;
        }

        @Override
        public void encrypted(StreamConnection connection, SSLSession session) {
            try {
                files.checkPeer(session);
            } catch (IOException e) {
                IoUtils.safeClose(connection);
                next.failed(connection, e);
                return;
            }
            next.encrypted(connection, session);
        }

        @Override
        public void plain(StreamConnection connection) {
            next.plain(connection);
        }

        @Override
        public void failed(StreamConnection connection, IOException reason) {
            next.failed(connection, reason);
        }
    }

    @Override
    public void close() {
        timer.close();
        computations.shutdown();
    }
}
