package io.trivet.server.archive.run;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.run.MemberException.Kind;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.backup.NodeBackup;
import io.trivet.server.backup.Source;
import java.net.URI;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member, over HTTP. Thread-safe. */
public final class NodeMember implements Member {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMember.class);

    /**
     * A node may be silent for a third of this timeout. So with the default interval, a write is still archived within
     * 15 s if a node hangs.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    /** Long, because a node reads everything that is new since its last snapshot before it sends a backup. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration RECONNECT_EVERY = Duration.ofSeconds(5);

    private final URI node;
    private final Supplier<TrivetClient> connect;
    private volatile TrivetClient client;
    private long reconnectFrom = System.nanoTime();

    /** @param connect reads the token and the certificates, and returns a client of this node alone */
    public NodeMember(URI node, Supplier<TrivetClient> connect) {
        this.node = node;
        this.connect = connect;
        this.client = connect.get();
    }

    @Override
    public LogPage log(OptionalLong after, boolean isStale) throws MemberException {
        try {
            return client.log(after, isStale, TIMEOUT);
        } catch (TrivetException e) {
            reconnectIfRefused(e);
            String sentence = ClientFailure.sentence(e);
            throw switch (e.status()) {
                case 401, 403 ->
                    new MemberException(Kind.OTHER, sentence + "; the token needs the permission backup or operate", e);
                case 410 -> new MemberException(Kind.COMPACTED, sentence, e);
                case 503, 504 -> new MemberException(Kind.NO_QUORUM, sentence, e);
                default -> new MemberException(Kind.OTHER, sentence, e);
            };
        }
    }

    /**
     * Creates a new client after an authentication or TLS failure. The token and certificate files may have been
     * replaced since they were read.
     */
    private synchronized void reconnectIfRefused(TrivetException failure) {
        boolean isRefused = failure.status() == 401
                || failure.status() == 403
                || failure.silentNodes().values().stream().anyMatch(SSLHandshakeException.class::isInstance);
        if (!isRefused || System.nanoTime() - reconnectFrom < 0) {
            return;
        }
        reconnectFrom = System.nanoTime() + RECONNECT_EVERY.toNanos();
        try {
            TrivetClient refused = client;
            client = connect.get();
            refused.close();
        } catch (RuntimeException e) {
            LOG.warn("cannot renew the credentials for {}: {}", node, e.getMessage());
        }
    }

    @Override
    public Source backup() {
        return new NodeBackup(node, client, BACKUP_TIMEOUT, null);
    }

    @Override
    public void report(String incarnation, @Nullable TimelineId timeline, @Nullable Duration age) {
        String named = timeline == null ? null : timeline.toString();
        client.async().reportArchive(incarnation, named, age, TIMEOUT).exceptionally(failure -> {
            LOG.debug("{} has missed a report: {}", node, failure.toString());
            if (failure.getCause() instanceof TrivetException e) {
                reconnectIfRefused(e);
            }
            return null;
        });
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
