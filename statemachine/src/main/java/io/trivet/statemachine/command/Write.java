package io.trivet.statemachine.command;

import org.jspecify.annotations.Nullable;

/**
 * A command, and what must hold for it to be applied. Every replica checks this when it applies the log entry: first the token, then the
 * idempotency key, then the lock.
 *
 * @param token must not have changed since; null for a write of the cluster itself, or without authentication
 * @param idempotencyKey must be new; otherwise nothing happens, and the outcome is that of the first time
 * @param lock must still be held
 */
public record Write(
        Command command,
        @Nullable TokenVersion token,
        @Nullable IdempotencyKey idempotencyKey,
        @Nullable HeldLock lock) {
    static final int FIXED_BYTES = 64;

    /** A command that is applied in any case. */
    public Write(Command command) {
        this(command, null, null, null);
    }

    /**
     * A compaction by the cluster itself. Its token tells it from that of a client, which was sent just before authentication was turned on.
     *
     * @param level the cluster's
     */
    public static Write ownCompaction(long revision, int level) {
        TokenVersion token = level >= Level.EIGHTH_RELEASE ? TokenVersion.ROOT : null;
        return new Write(new Command.Compact(revision, level >= Level.NINTH_RELEASE), token, null, null);
    }

    /** The {@link Level} that a cluster must have for this to get into its log. */
    public int level() {
        int level = command.level();
        level = idempotencyKey == null ? level : Math.max(level, Level.TRANSACTIONS);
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
