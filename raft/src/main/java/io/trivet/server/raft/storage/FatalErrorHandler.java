package io.trivet.server.raft.storage;

import org.jspecify.annotations.Nullable;

/**
 * Exits the process, or stops an embedded node. A replica that cannot store or apply what was committed must not serve.
 */
@FunctionalInterface
public interface FatalErrorHandler {

    /**
     * Called on any thread, possibly more than once; returns at once, so that JRaft can fail what is pending.
     *
     * @param message one sentence for the operator
     * @param cause the exception behind it, if there is one
     */
    void halt(String message, @Nullable Throwable cause);

    /** Shuts the node down in an orderly way, because it is not a member of the cluster any more. */
    default void removed(String message) {
        halt(message, null);
    }
}
