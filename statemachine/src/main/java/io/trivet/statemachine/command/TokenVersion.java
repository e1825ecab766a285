package io.trivet.statemachine.command;

import org.jspecify.annotations.Nullable;

/**
 * A token as it was when a permission was checked.
 *
 * @param number the index of the log entry that created or last changed it
 */
public record TokenVersion(String id, long number) {
    /**
     * The version of a root token from the configuration, which the store does not hold. The cluster's own writes carry
     * it too.
     */
    public static final TokenVersion ROOT = new TokenVersion("root", 0);

    /**
     * The version to put on a write that needs no stored token, at this cluster {@link Level}; null at levels that
     * older builds read.
     */
    public static @Nullable TokenVersion ofRoot(int level) {
        return level >= Level.USERS ? ROOT : null;
    }

    public TokenVersion {
        Valid.counters(number);
    }

    public void write(ByteWriter out) {
        out.text(id).number(number);
    }

    public static TokenVersion read(ByteReader in) {
        return new TokenVersion(in.text(), in.counter());
    }
}
