package io.trivet.server.failure;

/**
 * The exit codes of the process, for scripts and service managers; docs/exit-codes.md lists them. 3 is missing here:
 * the JVM itself ends with it when it is out of memory.
 */
public enum ExitCode {
    OK(0),
    /** A node, or a command that looks after nodes and backups, failed in an unforeseen way. */
    INTERNAL(1),
    /** For a command about records, the answer is no: there is no such key, or a condition does not hold. */
    NEGATIVE(1),
    /** The command line or the configuration is wrong. */
    CONFIGURATION(2),
    /** The data folder cannot be used, or the cluster refuses a node that has it. */
    DATA_FOLDER(4),
    /** An address cannot be listened on. */
    ADDRESS(5),
    /** The storage or the log failed while the node was running or starting. */
    STORAGE(6),
    /** The node was removed from the cluster. */
    REMOVED(7),
    /** A backup file is damaged, of a newer format, or no backup at all. */
    BACKUP(8),
    /** No node answered a tool, or the cluster refused its request. */
    CLUSTER(9),
    /** It is not known whether a command has written what it was to write. */
    OUTCOME_UNKNOWN(10),
    /** A lock was lost before the command that needed it had ended. */
    LOCK_LOST(11),
    /** A command about records failed in an unforeseen way. */
    UNFORESEEN(70);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    /** The exit code as a number. */
    public int code() {
        return code;
    }
}
