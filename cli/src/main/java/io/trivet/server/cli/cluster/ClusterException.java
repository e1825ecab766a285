package io.trivet.server.cli.cluster;

/** No node responded, or the cluster refused a request. The message says which, and what to do if there is a remedy. */
public final class ClusterException extends Exception {
    public ClusterException(String message) {
        super(message);
    }
}
