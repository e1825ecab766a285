package io.trivet.server.embed;

import com.google.common.collect.Maps;
import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * Nodes on the loopback interface, by their IDs. Each keeps its addresses and data directory across restarts.
 * Thread-safe.
 */
public final class EmbeddedCluster implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Set<Reason> REMOVALS = Set.of(Reason.REMOVED, Reason.REMOVED_BEFORE);

    private final String clusterId;
    private final Function<String, Path> dataDirs;
    private final IntSupplier ports;
    private final Host host;
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final Set<String> isolated = ConcurrentHashMap.newKeySet();

    /** @param dataDirs by ID; a node's configuration file is written beside its directory */
    public EmbeddedCluster(String clusterId, Function<String, Path> dataDirs, IntSupplier ports, Host host) {
        this.clusterId = clusterId;
        this.dataDirs = dataDirs;
        this.ports = ports;
        this.host = host;
    }

    /** Returns the member with an ID. A new ID gets new ports. */
    public Member member(String id) {
        return members.computeIfAbsent(
                id, same -> new Member(id, new Address(HOST, ports.getAsInt()), new Address(HOST, ports.getAsInt())));
    }

    /** Changes a member's addresses in the configurations that are written from now on. */
    public void move(Member member) {
        members.put(member.id(), member);
    }

    public Path configFile(String id) {
        return dataDirs.apply(id).resolveSibling(id + ".yaml");
    }

    /**
     * Writes a node's configuration file, and loads it.
     *
     * @param settings as for {@code --set}
     * @throws IllegalArgumentException when they are invalid
     */
    public NodeConfig configure(String id, List<String> memberIds, List<String> settings) {
        String listed = memberIds.stream()
                .map(this::member)
                .map(each -> "  - {id: " + quote(each.id()) + ", raft: " + quote(each.raft()) + ", http: "
                        + quote(each.http()) + "}\n")
                .collect(Collectors.joining());
        String yaml = "node_id: " + quote(id) + "\ncluster_id: " + quote(clusterId) + "\ndata_dir: "
                + quote(dataDirs.apply(id)) + "\nmembers:\n" + listed;
        try {
            return ConfigLoader.load(Files.writeString(configFile(id), yaml), settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static String quote(Object text) {
        return "'" + text.toString().replace("'", "''") + "'";
    }

    /** Starts a node without waiting for it. A running node with the same ID is stopped first. */
    public Node start(NodeConfig config) {
        stop(config.nodeId());
        Node node = Node.start(config, host, () -> isIsolated(config.nodeId()));
        nodes.put(config.nodeId(), node);
        return node;
    }

    /** The nodes that were started and not stopped. They may have failed. */
    public Map<String, Node> nodes() {
        return new TreeMap<>(nodes);
    }

    /** Disconnects a node from the other members until {@link #heal}, even across restarts. */
    public void isolate(String id) {
        isolated.add(id);
    }

    public void heal(String id) {
        isolated.remove(id);
    }

    public boolean isIsolated(String id) {
        return isolated.contains(id);
    }

    /** Waits until all {@link #nodes} that are not isolated are ready. */
    public void awaitReady() {
        await(
                "all nodes to be ready",
                () -> nodes.values().stream()
                        .allMatch(node -> isIsolated(node.config().nodeId())
                                || node.readiness().ok()));
    }

    /**
     * Waits for readiness, and for the entries that a new cluster writes by itself, so that each run has the same
     * revisions.
     */
    public void awaitSettled() {
        awaitReady();
        if (nodes.values().stream().noneMatch(node -> node.config().raft().holdLevel())) {
            await(
                    "the cluster to form",
                    () -> nodes.values().stream().map(Node::trySettle).reduce(true, Boolean::logicalAnd));
        }
    }

    /** @throws IllegalStateException after a minute, when a node has failed, or when the thread is interrupted */
    public void await(String what, BooleanSupplier condition) {
        long end = SystemScheduler.INSTANCE.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            nodes.keySet().forEach(this::dropIfFailed);
            if (SystemScheduler.INSTANCE.nanoTime() - end > 0
                    || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("gave up waiting for " + what + "; running nodes: "
                        + Maps.transformValues(nodes(), node -> node.readiness().reason()));
            }
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    /** Drops a failed node, and throws its failure once. Removal from the cluster does not count as a failure. */
    private void dropIfFailed(String id) {
        Optional.ofNullable(nodes.get(id)).flatMap(Node::failure).ifPresent(failure -> {
            stop(id);
            if (!(failure instanceof Refusal refusal && REMOVALS.contains(refusal.reason()))) {
                throw new IllegalStateException(id + " has stopped: " + failure.getMessage(), failure);
            }
        });
    }

    /** Stops a node, and waits. Does nothing if it is not running. */
    public void stop(String id) {
        Node node = nodes.get(id);
        if (node != null) {
            node.stop();
            // A hang must not outlast a test, whose timeout is only an interrupt.
            node.stopped().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
            nodes.remove(id, node);
        }
    }

    /** Calls {@link Node#kill}, and waits. Does nothing for a node that does not run. */
    public void kill(String id) {
        Optional.ofNullable(nodes.get(id)).ifPresent(Node::kill);
        stop(id);
    }

    /** Stops all nodes. They can be started again. */
    @Override
    public void close() {
        nodes.values().forEach(Node::stopWithCluster);
        nodes.keySet().forEach(this::stop);
    }
}
