package io.trivet.simulation.cluster;

/** A node has ended before it answered: what it has done is not known. */
public final class NoAnswerException extends RuntimeException {
    NoAnswerException() {
        super("the node has ended before it answered", null, false, false);
    }
}
