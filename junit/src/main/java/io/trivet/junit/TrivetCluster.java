package io.trivet.junit;

import java.util.List;

/**
 * Nodes in this JVM, with free ports of the loopback address and temporary data. It needs no JUnit. Thread-safe.
 *
 * <pre>{@code
 * try (TrivetCluster trivet = TrivetCluster.nodes(3).set("limits.max_value", "1KiB").start()) {
 *     TrivetClient client = TrivetClient.builder(trivet.endpoints()).build();
 *     trivet.leader().stop();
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
     * Sets a setting of each node from its next start on, as {@code trivet server --set} does.
     *
     * @param key such as {@code raft.election_timeout}
     * @param value a text such as {@code "500ms"}, or a number, boolean, {@link java.time.Duration} or {@link java.nio.file.Path}
     * @throws IllegalArgumentException when the key or the value is invalid
     */
    TrivetCluster set(String key, Object value);

    /**
     * Starts the nodes that do not run, and waits until all are ready. A closed cluster starts empty, on the same ports if they are free.
     *
     * @throws IllegalArgumentException when settings contradict each other
     */
    TrivetCluster start();

    /** Returns all nodes, stopped ones too. */
    List<TrivetNode> nodes();

    /** Returns the node with an ID such as {@code node1}. */
    default TrivetNode node(String id) {
        return nodes().stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no node '" + id + "' in " + nodes()));
    }

    /** Returns the URLs of all nodes, for Trivet's client or one of etcd's. */
    default String[] endpoints() {
        return nodes().stream().map(TrivetNode::endpoint).toArray(String[]::new);
    }

    /** Waits until a running node leads, and returns it. */
    TrivetNode leader();

    /** Waits for a leader, and returns the other running nodes. */
    default List<TrivetNode> followers() {
        TrivetNode leader = leader();
        return nodes().stream()
                .filter(node -> node.isRunning() && !node.equals(leader))
                .toList();
    }

    /** Waits until each running node serves linearizable reads. */
    void awaitReady();

    /** Stops all nodes and deletes their data. May be repeated. */
    @Override
    void close();
}
