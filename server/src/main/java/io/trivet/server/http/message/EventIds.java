package io.trivet.server.http.message;

import io.trivet.server.service.ClusterService;
import org.jspecify.annotations.Nullable;

/**
 * The ids of server-sent events: {@code REVISION@INCARNATION}. The last id is all that a browser sends when it reconnects, so it must tell
 * one cluster's revision from another's. Thread-safe.
 */
public final class EventIds {
    private static final String SEPARATOR = "@";

    private final ClusterService cluster;

    /**
     * The parts of an id.
     *
     * @param incarnation null if the id is only a revision
     */
    public record Id(String revision, @Nullable String incarnation) {}

    public EventIds(ClusterService cluster) {
        this.cluster = cluster;
    }

    String of(long revision) {
        return revision + SEPARATOR + cluster.incarnation().id();
    }

    public static Id parse(String id) {
        String[] parts = id.split(SEPARATOR, 2);
        return new Id(parts[0], parts.length > 1 ? parts[1] : null);
    }
}
