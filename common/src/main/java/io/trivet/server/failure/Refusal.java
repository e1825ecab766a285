package io.trivet.server.failure;

import org.jspecify.annotations.Nullable;

/**
 * A node must not start or continue, or a command must not use its data directory. The message is all that the operator
 * sees.
 */
public final class Refusal extends RuntimeException {
    /** All reasons, by the phase of the start that first finds them. A service manager restarts a node after codes 5 and 6. */
    public enum Reason {
        // 1. Local

        /** A listener is unprotected, the limit of open files is too low, or a certificate or the root token cannot be used. */
        CONFIGURATION(ExitCode.CONFIGURATION),
        /** The node cannot listen on one of its addresses. */
        ADDRESS(ExitCode.ADDRESS),
        /** The data directory is a file, holds files that are not a node's, or belongs to another user. */
        UNUSABLE_DIRECTORY(ExitCode.DATA_DIRECTORY),
        /** Another process holds the data directory's lock. */
        IN_USE(ExitCode.DATA_DIRECTORY),
        /** The data directory belongs to another node or cluster. */
        OTHER_NODE(ExitCode.DATA_DIRECTORY),
        /** Both copies of {@code node.json} are corrupt. */
        CORRUPT_IDENTITY(ExitCode.DATA_DIRECTORY),
        /** This release cannot read the data, or the cluster's log. */
        OTHER_FORMAT(ExitCode.DATA_DIRECTORY),
        /** A restore was interrupted, or differs from the configuration or from the other members. */
        WRONG_RESTORE(ExitCode.DATA_DIRECTORY),
        /** The node has applied entries that the cluster lacks. */
        DIVERGED(ExitCode.DATA_DIRECTORY),
        /** An earlier run has recorded the node's removal. */
        REMOVED_BEFORE(ExitCode.DATA_DIRECTORY),
        /** The cluster has removed the node, or a takeover has left it out. Phases 2 to 5 may learn that from other members. */
        REMOVED(ExitCode.REMOVED),
        /** The disk, the store or the log has failed. Any phase may find that. */
        STORAGE(ExitCode.STORAGE),

        // 2. Repair

        /**
         * The data needs repair, and repairs are off, too frequent, or impossible without other members or during a
         * takeover.
         */
        NOT_REPAIRED(ExitCode.DATA_DIRECTORY),

        // 3. Recover

        /** The log is gone, and was not repaired. */
        LOST_LOG(ExitCode.DATA_DIRECTORY),
        /** The store or another member proves that the log has lost entries. The node records that, and starts again to repair itself. */
        LOST_WRITES(ExitCode.STORAGE),

        // 4. Admit

        /** The directory is empty, but the cluster knows the node as a member with data. */
        LOST_DIRECTORY(ExitCode.DATA_DIRECTORY),
        /** The cluster knows the node at another address. */
        OTHER_ADDRESS(ExitCode.DATA_DIRECTORY),
        /** A member runs a release that is too old for this one. A node that runs may learn that later. */
        OLD_MEMBER(ExitCode.DATA_DIRECTORY);

        private final ExitCode exitCode;

        Reason(ExitCode exitCode) {
            this.exitCode = exitCode;
        }

        /** @param message names the cause, and what to do */
        public Refusal because(String message) {
            return because(message, null);
        }

        public Refusal because(String message, @Nullable Throwable cause) {
            return new Refusal(this, message, cause);
        }
    }

    private final Reason reason;

    private Refusal(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    public ExitCode exitCode() {
        return reason.exitCode;
    }
}
