package io.trivet.junit;

import java.nio.file.Path;

/** A node of a {@link TrivetCluster}. It keeps its endpoint and its data over restarts. Thread-safe. */
public interface TrivetNode {
    /** Returns {@code node1}, {@code node2} and so on. */
    String id();

    /** Returns the URL for Trivet's API and etcd's, such as {@code http://127.0.0.1:10234}. */
    String endpoint();

    /** Returns the temporary directory with the node's data. */
    Path dataDirectory();

    /** Returns a file with the node's ID, data directory and members, for {@code trivet restore --config}. It has no other settings. */
    Path configFile();

    /** Changes a setting of this node, from its next start on. It overrides {@link TrivetCluster#set}, which describes the arguments. */
    TrivetNode set(String key, Object value);

    /** Returns false once the node was stopped or killed, has failed, or was removed from the cluster. */
    boolean isRunning();

    /** Stops the node gracefully, and waits for that. A leader first transfers its leadership. Does nothing if the node is not running. */
    void stop();

    /**
     * Stops the node as a crash would appear to clients and members, and waits for that. Its connections close, requests in flight get no
     * response, and a leader does not transfer its leadership. Does nothing if the node is not running.
     *
     * <p>Unlike in a real crash, the node closes its files in order. So this does not test its recovery from a torn write.
     */
    void kill();

    /**
     * Starts the node unless it is running. If a quorum of connected nodes is running then, it waits until they are ready.
     *
     * @throws IllegalArgumentException if settings contradict each other
     * @throws IllegalStateException if the node does not start, or is not ready within a minute
     */
    void start();

    /** Calls {@link #stop} and {@link #start}. */
    default void restart() {
        stop();
        start();
    }

    /**
     * Disconnects the node from the other members until {@link #heal}, also over restarts. Clients still reach it, but it can serve them
     * only stale reads. If it is the leader, the others elect a new one.
     *
     * @throws IllegalStateException if the cluster has only one node. Use a {@link TrivetLink} to disconnect a client
     */
    void isolate();

    /** Returns true from {@link #isolate} until {@link #heal}. */
    boolean isIsolated();

    /** Ends the node's isolation. If a quorum of connected nodes is running then, it waits until they are ready. */
    void heal();
}
