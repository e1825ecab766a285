package io.trivet.server.client;

/** No node answered, or the cluster refused. The message says which of them, and what to do if anything can be done. */
public final class ClusterException extends Exception {
    private static final long serialVersionUID = 1;

    public ClusterException(String message) {
        super(message);
    }
}
