package io.trivet.server.backup;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.BackupException.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.commons.io.output.ProxyOutputStream;
import org.jspecify.annotations.Nullable;

/** A backup from a running node. */
public final class NodeBackup implements Source {
    private final URI node;
    private final TrivetClient client;
    private final Duration idleTimeout;
    private final @Nullable Consumer<Optional<Duration>> stale;

    /**
     * @param client a client that uses only this node
     * @param idleTimeout how long the node may send nothing
     * @param stale receives how old the node's data may be; the node then needs no quorum. Null for a linearizable
     *     backup
     */
    public NodeBackup(
            URI node, TrivetClient client, Duration idleTimeout, @Nullable Consumer<Optional<Duration>> stale) {
        this.stale = stale;
        this.node = node;
        this.client = client;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException, BackupException {
        AtomicReference<@Nullable IOException> outputFailure = new AtomicReference<>();
        OutputStream target = new ProxyOutputStream(out) {
            @Override
            protected void handleIOException(IOException e) throws IOException {
                outputFailure.set(e); // so that it is not blamed on the node
                throw e;
            }
        };
        try {
            if (stale == null) {
                client.backup(target, idleTimeout);
            } else {
                stale.accept(client.staleBackup(target, idleTimeout));
            }
        } catch (TrivetException e) {
            IOException failure = outputFailure.get();
            if (failure != null) {
                throw failure;
            }
            String why =
                    e.silentNodes().isEmpty() ? node + " gives no backup: " + e.detail() : ClientFailure.sentence(e);
            boolean lacksQuorum =
                    stale == null && Set.of("no_leader", "timeout").contains(e.code());
            throw Kind.NODE.because(why + (lacksQuorum ? " (--stale takes what the node has)" : ""), e);
        }
    }

    @Override
    public Kind blame() {
        return Kind.NODE;
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
