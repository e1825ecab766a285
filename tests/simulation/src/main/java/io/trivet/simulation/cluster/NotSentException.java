package io.trivet.simulation.cluster;

/** No node runs where a client has called one: it has done nothing. */
public final class NotSentException extends RuntimeException {
    NotSentException() {
        super("the node does not run", null, false, false);
    }
}
