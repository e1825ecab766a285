package io.trivet.server.client;

/** No node answered, or the cluster refused. The message says which of them, and what to do if anything can be done. */
public final class ClusterException extends Exception {
    public ClusterException(String message) {
        super(message);
    }
}
