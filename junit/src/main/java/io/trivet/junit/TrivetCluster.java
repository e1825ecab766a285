package io.trivet.junit;

import java.util.List;
import java.util.Objects;

/**
 * A cluster inside this JVM, with temporary data and free ports on 127.0.0.1. It also works without JUnit. Thread-safe.
 *
 * <pre>{@code
 * try (TrivetCluster trivet = TrivetCluster.nodes(3).set("limits.max_value", "1KiB").start()) {
 *     TrivetClient client = TrivetClient.builder(trivet.endpoints()).build();
 *     trivet.leader().kill();
 * }
 * }</pre>
 *
 * <p>A method that waits throws {@link IllegalStateException} with the cause: after a minute, or as soon as a node has failed.
 */
public interface TrivetCluster extends AutoCloseable {
    /** Describes a cluster of 1 to 9 nodes. It starts with {@link #start}, or when it is first asked for a node or an endpoint. */
    static TrivetCluster nodes(int count) {
        if (count < 1 || count > 9) {
            throw new IllegalArgumentException("a cluster has 1 to 9 nodes, not " + count);
        }
        return ServerLoader.get().newCluster(count);
    }

    /**
     * Changes a setting of all nodes, from their next start on, as {@code trivet server --set} does.
     *
     * @param key such as {@code raft.election_timeout}
     * @param value a text such as {@code "500ms"}, or a number, boolean, {@link java.time.Duration} or {@link java.nio.file.Path}
     * @throws IllegalArgumentException if the key or the value is invalid
     */
    TrivetCluster set(String key, Object value);

    /**
     * Starts the nodes that are not running, and waits until all are ready that are not isolated. A closed cluster starts empty, on the
     * same ports if they are free.
     *
     * @throws IllegalArgumentException if settings contradict each other
     */
    TrivetCluster start();

    /** Returns all nodes, including stopped and isolated ones. */
    List<TrivetNode> nodes();

    /** Returns the node with an ID such as {@code node1}. */
    default TrivetNode node(String id) {
        Objects.requireNonNull(id, "id");
        return nodes().stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no node '" + id + "' in " + nodes()));
    }

    /** Returns the URLs of all nodes, for Trivet's client or one of etcd's. */
    default String[] endpoints() {
        return nodes().stream().map(TrivetNode::endpoint).toArray(String[]::new);
    }

    /** Waits until a node leads that is not isolated, and returns it. */
    TrivetNode leader();

    /** Waits for a leader, and returns the other nodes that are running and not isolated. */
    default List<TrivetNode> followers() {
        TrivetNode leader = leader();
        return nodes().stream()
                .filter(node -> node.isRunning() && !node.isIsolated() && !node.equals(leader))
                .toList();
    }

    /** Opens a new link to all nodes, for one client whose network is to fail. */
    TrivetLink link();

    /**
     * Heals all isolated nodes and all links. If a quorum is running, it waits until those nodes are ready. Stopped and killed nodes need
     * {@link #start}.
     */
    void heal();

    /** Waits until each running node that is not isolated serves linearizable reads. */
    void awaitReady();

    /** Stops all nodes, closes all links, and deletes the data. It may be called again. */
    @Override
    void close();
}
