package io.trivet.statemachine.command;

import org.jspecify.annotations.Nullable;

/**
 * A command with its preconditions. Every replica checks them when it applies the log entry: first the token, then the
 * idempotency key, then the lock.
 *
 * @param token must be unchanged since it authorized the write; null for a write of the cluster itself, or without
 *     authentication
 * @param idempotencyKey must be new; otherwise nothing happens, and the outcome is that of the first attempt
 * @param lock must still be held
 */
public record Write(
        Command command,
        @Nullable TokenVersion token,
        @Nullable IdempotencyKey idempotencyKey,
        @Nullable HeldLock lock) {
    static final int FIXED_BYTES = 64;

    /** Creates a write without preconditions. */
    public Write(Command command) {
        this(command, null, null, null);
    }

    /**
     * A compaction that the cluster itself starts. Its token distinguishes it from a client's compaction that was sent
     * just before authentication was turned on.
     */
    public static Write ownCompaction(long revision) {
        return new Write(new Command.Compact(revision, true), TokenVersion.ROOT, null, null);
    }

    /** Whether its outcome may depend on the cluster's time. That of a plain put or delete does not. */
    public boolean needsTime() {
        return level() >= Level.EXPIRY || idempotencyKey != null;
    }

    /** The minimum cluster {@link Level} at which this write may enter the log. */
    public int level() {
        int level = command.level();
        level = idempotencyKey == null ? level : Math.max(level, idempotencyKey.level());
        level = lock == null ? level : Math.max(level, Level.EXPIRY);
        return token == null ? level : Math.max(level, Level.TOKENS);
    }

    /** About how many bytes of a log entry this takes. */
    public int expectedBytes() {
        return command.expectedBytes()
                + (token == null ? 0 : FIXED_BYTES)
                + (idempotencyKey == null ? 0 : FIXED_BYTES + idempotencyKey.value().length)
                + (lock == null ? 0 : FIXED_BYTES + lock.key().length);
    }

    /** See {@link Command#sharesEntry}. */
    public boolean sharesEntry() {
        return command.sharesEntry();
    }
}
