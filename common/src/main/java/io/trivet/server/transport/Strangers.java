package io.trivet.server.transport;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;

/**
 * The connections to the Raft port that have not shown yet that they are a member's. A member shows it at once. So when there are too many,
 * the oldest is closed, and the connections that another program leaks do not keep members out. Thread-safe.
 */
final class Strangers {
    private final int limit;

    /** The oldest first; also some that are closed by now. */
    private final Set<StreamConnection> connections = new LinkedHashSet<>();

    Strangers(int limit) {
        this.limit = limit;
    }

    /** Adds a connection that was just accepted. */
    void add(StreamConnection connection) {
        IoUtils.safeClose(displacedBy(connection));
    }

    private synchronized @Nullable StreamConnection displacedBy(StreamConnection connection) {
        connections.removeIf(known -> !known.isOpen());
        connections.add(connection);
        return connections.size() > limit ? connections.iterator().next() : null;
    }

    /** The connection is a member's. */
    synchronized void remove(StreamConnection connection) {
        connections.remove(connection);
    }
}
