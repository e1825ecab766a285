package io.trivet.server.migrate;

import io.trivet.etcd.Member;
import io.trivet.server.text.NodeUrl;
import io.trivet.server.text.Text;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A second member of etcd. Any member may have served a part of the copy, so only two that agree show that it is intact. */
final class SecondEtcdMember implements AutoCloseable {
    /** Short, because an advertised address may be unreachable, and clients are down meanwhile. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final Peer peer;
    private final EtcdApiReads etcd;
    private final MigrationReport report;
    private @Nullable Connection connection;
    private @Nullable EtcdApiReads reads;
    private boolean hasGivenUp;

    SecondEtcdMember(Peer peer, EtcdApiReads etcd, MigrationReport report) {
        this.peer = peer;
        this.etcd = etcd;
        this.report = report;
    }

    /**
     * Returns a member other than the one that sent the last response, or null if there is none. Warns if no other
     * member responds.
     */
    @Nullable EtcdApiReads find() throws CallException, InterruptedException {
        if (hasGivenUp || (reads != null && reads.member() != etcd.member())) {
            return reads;
        }
        close();
        List<Member> others = etcd.members().stream()
                .filter(member -> member.getID() != etcd.member() && !member.getIsLearner())
                .toList();
        StringJoiner reasons = new StringJoiner("; ", " (", ")").setEmptyValue("");
        for (URI node : others.isEmpty() ? Set.<URI>of() : addresses(others)) {
            try {
                return connect(node);
            } catch (CallException e) {
                close();
                reasons.add(String.valueOf(e.getMessage()).replace("etcd is unavailable: ", ""));
            }
        }
        hasGivenUp = true;
        if (!others.isEmpty()) {
            report.warn("no second member of etcd responds" + Text.line(reasons.toString())
                    + ", so a corrupt member would go unnoticed; name all members with --from");
        }
        return null;
    }

    /**
     * The addresses to try, those from the command line first. No other host may receive a password, or the client
     * certificate that TLS would present.
     */
    private Set<URI> addresses(List<Member> others) {
        Set<URI> nodes = new LinkedHashSet<>(peer.nodes());
        boolean isAnonymous = peer.login() == null && etcd.node().getScheme().equals("http");
        for (Member member : isAnonymous ? others : List.<Member>of()) {
            for (String url : member.getClientURLsList()) {
                URI node = parse(url);
                if (node != null && node.getScheme().equals("http")) {
                    nodes.add(node);
                }
            }
        }
        nodes.remove(etcd.node());
        return nodes;
    }

    /** Returns null for a URL without a host, such as a Unix socket's. */
    private static @Nullable URI parse(String url) {
        try {
            URI node = NodeUrl.parse(url);
            return node.getHost() == null ? null : node;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private EtcdApiReads connect(URI node) throws CallException, InterruptedException {
        Connection opened = new Connection(new Peer(peer.name(), List.of(node), peer.tls(), () -> "", peer.login()));
        connection = opened;
        EtcdApiReads other = new EtcdApiReads(opened);
        opened.setTimeout(PROBE_TIMEOUT);
        other.revision();
        opened.setTimeout(Connection.TIMEOUT);
        if (other.clusterId() != etcd.clusterId()) {
            throw CallException.refused(node + " belongs to another cluster");
        } else if (other.member() == etcd.member()) {
            throw CallException.refused(node + " is the same member");
        }
        reads = other;
        return other;
    }

    /** Disconnects. The next {@link #find} searches again. */
    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
        connection = null;
        reads = null;
    }
}
