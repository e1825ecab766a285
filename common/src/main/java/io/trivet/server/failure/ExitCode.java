package io.trivet.server.failure;

/**
 * The exit codes of the process, for scripts and service managers; docs/exit-codes.md lists them. 3 is missing here:
 * the JVM itself exits with it when it is out of memory.
 */
public enum ExitCode {
    OK(0),
    /** A node, or a command that manages nodes or backups, failed unexpectedly. */
    INTERNAL(1),
    /** A command about records has a negative result: there is no such key, or a condition does not hold. */
    NEGATIVE(1),
    /** The command line or the configuration is wrong. */
    CONFIGURATION(2),
    /** The data directory cannot be used, or the cluster refuses a node that has it. */
    DATA_DIRECTORY(4),
    /** An address cannot be listened on. */
    ADDRESS(5),
    /** The storage or the log failed while the node was running or starting. */
    STORAGE(6),
    /** The node was removed from the cluster. */
    REMOVED(7),
    /** A backup file is corrupt, of a newer format, or not a backup at all. */
    BACKUP(8),
    /** No node responded to a tool, or the cluster refused its request. */
    CLUSTER(9),
    /** It is unknown whether a command's write was applied. */
    OUTCOME_UNKNOWN(10),
    /** A lock was lost before the command that needed it had finished. */
    LOCK_LOST(11),
    /** A command about records failed unexpectedly. */
    UNFORESEEN(70);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
