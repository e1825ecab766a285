package io.trivet.torture.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resources that each node can have for itself, if the machine permits it. So they can be broken for one node alone.
 */
public enum Own {
    /** A network namespace, with links to each of the other nodes: {@link LocalCluster#links}. */
    NETWORK,
    /** A host name in its Raft address: {@link LocalCluster#names}. */
    NAME,
    /** A small file system for its data: {@link NodeProcess#disk}. */
    DISK,
    /** A wall clock: {@link NodeProcess#clock}. */
    CLOCK,
    /** A disk that can hang: {@link NodeProcess#hangingDisk}. */
    SYNCS,
    /** Threads that can be stalled: {@link NodeProcess#handover}. */
    THREADS;

    private static final Map<Own, Optional<String>> TRIED = new ConcurrentHashMap<>();

    /** Why this machine does not permit it, in one sentence; empty when it does. This tries it for real, once per process. */
    public Optional<String> missing() {
        return TRIED.computeIfAbsent(this, Own::attempt);
    }

    private Optional<String> attempt() {
        return switch (this) {
            case NETWORK -> Namespaces.missing();
            case NAME -> HostNames.missing();
            case DISK -> Disk.missing();
            case CLOCK -> Clock.missing();
            case SYNCS -> Switch.HANGING_DISK.missing();
            case THREADS -> Switch.HANDOVER.missing();
        };
    }
}
