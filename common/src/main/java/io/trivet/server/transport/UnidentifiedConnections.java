package io.trivet.server.transport;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;

/**
 * The connections to the Raft port that have not identified themselves as a member's yet. A member does so immediately.
 * So when there are too many, the oldest is closed, and connections that another program leaks cannot lock members out.
 * Thread-safe.
 */
final class UnidentifiedConnections {
    private final int limit;

    /** The connections, oldest first. Some may be closed by now. */
    private final Set<StreamConnection> connections = new LinkedHashSet<>();

    UnidentifiedConnections(int limit) {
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

    /** Removes a connection that has identified itself. */
    synchronized void remove(StreamConnection connection) {
        connections.remove(connection);
    }
}
