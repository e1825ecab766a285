package io.trivet.junit;

import java.nio.file.Path;

/** A node of a {@link TrivetCluster}. It keeps its endpoint and its data over restarts. Thread-safe. */
public interface TrivetNode {
    /** Returns {@code node1}, {@code node2} and so on. */
    String id();

    /** Returns the URL of both APIs, such as {@code http://127.0.0.1:10234}. */
    String endpoint();

    /** Returns the temporary directory with the node's data. */
    Path dataDirectory();

    /** Returns a file with the node's ID, data directory and members, for {@code trivet restore --config}. It has no other settings. */
    Path configFile();

    /** Sets a setting from the node's next start on. It overrides {@link TrivetCluster#set}. */
    TrivetNode set(String key, Object value);

    /** Returns false once the node was stopped, has failed, or was removed from the cluster. */
    boolean isRunning();

    /** Stops the node gracefully, and waits for that. A leader first transfers its leadership. Does nothing if it does not run. */
    void stop();

    /**
     * Starts the node unless it runs. If most nodes run then, waits until they are ready.
     *
     * @throws IllegalArgumentException when settings contradict each other
     * @throws IllegalStateException when the node does not start, or is not ready within a minute
     */
    void start();

    /** Calls {@link #stop} and {@link #start}. */
    default void restart() {
        stop();
        start();
    }
}
