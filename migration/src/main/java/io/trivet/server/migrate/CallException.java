package io.trivet.server.migrate;

/** A call to etcd or to the cluster has failed. The message is a sentence for the operator. */
public final class CallException extends Exception {
    /** The kind of failure, which determines the remedy. */
    enum Kind {
        /** The call may be retried. */
        UNAVAILABLE,
        /** The revision is compacted; continue from a later one. */
        COMPACTED,
        /** A request or response is too large; ask for less. */
        TOO_LARGE,
        /** A lease would exceed the cluster's limit for its records. */
        LEASE_FULL,
        /** etcd requires another user. */
        NEEDS_USER,
        /** The cluster requires another token. */
        NEEDS_TOKEN,
        /** The command cannot recover. */
        REFUSED
    }

    private final Kind kind;

    CallException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public static CallException refused(String message) {
        return new CallException(Kind.REFUSED, message);
    }

    Kind kind() {
        return kind;
    }

    /** Whether a retry cannot help. */
    boolean isFinal() {
        return kind == Kind.NEEDS_USER || kind == Kind.NEEDS_TOKEN || kind == Kind.REFUSED;
    }
}
