package io.trivet.server.cli.sync;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.config.ConfigException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Finds the leader and talks to it, because a follower's list of members may be out of date. Not thread-safe. */
final class LeaderClient implements MemberSync.Nodes, AutoCloseable {
    private static final Duration SEARCH = Duration.ofSeconds(10);

    private final Endpoints endpoints;
    private final MembershipGoal goal;
    private final TrivetClient anyNode;
    private final Map<URI, TrivetClient> nodes = new HashMap<>();

    LeaderClient(Endpoints endpoints, MembershipGoal goal) throws ConfigException {
        this.endpoints = endpoints;
        this.goal = goal;
        this.anyNode = endpoints.connect(SEARCH);
    }

    /**
     * The leader's own status, or that of any node if it belongs to another cluster. Empty while no leader is known.
     */
    @Override
    public Optional<ClusterStatus> status() {
        ClusterStatus hint = anyNode.status();
        if (!hint.clusterId().equals(goal.clusterId())) {
            return Optional.of(hint);
        }
        return hint.members().stream()
                .filter(member -> member.id().equals(hint.leader()))
                .findAny()
                .map(leader -> goal.member(leader.id())
                        .map(listed -> listed.http().toString())
                        .orElse(leader.http()))
                .map(address -> URI.create(hint.node().getScheme() + "://" + address))
                .map(node -> node.equals(hint.node()) ? hint : at(node).status())
                .filter(own -> Objects.equals(own.leader(), hint.leader()));
    }

    /** Returns a client for one node, without retries. */
    @Override
    public TrivetClient at(URI node) {
        return nodes.computeIfAbsent(node, endpoints::connectTo);
    }

    @Override
    public void close() {
        anyNode.close();
        nodes.values().forEach(TrivetClient::close);
    }
}
