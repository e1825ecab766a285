package io.trivet.server.migrate;

/** A call to etcd or to the cluster has failed. The message is a sentence for the operator. */
public final class CallException extends Exception {
    /** What helps. */
    enum Kind {
        /** To try again. */
        UNAVAILABLE,
        /** To go on from a later revision. */
        COMPACTED,
        /** To ask for less. */
        TOO_LARGE,
        /** Fewer records with one lease. */
        LEASE_FULL,
        /** Another user of etcd. */
        NEEDS_USER,
        /** Another token of the cluster. */
        NEEDS_TOKEN,
        /** Nothing that the command can do. */
        REFUSED
    }

    private final Kind kind;

    CallException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    static CallException refused(String message) {
        return new CallException(Kind.REFUSED, message);
    }

    Kind kind() {
        return kind;
    }

    /** Whether no repeat can help. */
    boolean isFinal() {
        return kind == Kind.NEEDS_USER || kind == Kind.NEEDS_TOKEN || kind == Kind.REFUSED;
    }
}
