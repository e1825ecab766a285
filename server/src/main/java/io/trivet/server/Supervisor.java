package io.trivet.server;

import io.trivet.server.service.ClusterService.Health;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Receives a node's lifecycle events for a service manager. Its methods must not block, and are called again when a
 * node restarts within its process.
 */
public interface Supervisor {
    Supervisor NONE = new Supervisor() {};

    /**
     * The node has begun to listen.
     *
     * @param readiness what {@code /readyz} reports
     * @param ioThreads respond to {@code /livez}. They reject tasks once the node has stopped
     */
    default void listens(Supplier<Health> readiness, List<Executor> ioThreads) {}

    /** The node has started, or has to wait for other members. */
    default void isUp() {}
}
