package io.trivet.statemachine.command;

/**
 * Validates the parts of a command when they are created. The decoder refuses invalid parts, and an entry that no
 * member can decode would halt them all. So an invalid part must fail before it enters the log, where it fails only its
 * own request.
 */
final class Valid {
    private Valid() {}

    /** @throws IllegalArgumentException when it is empty */
    static void key(byte[] key) {
        if (key.length == 0) {
            throw new IllegalArgumentException("a key has at least 1 byte");
        }
    }

    /** @throws IllegalArgumentException when one is negative */
    static void counters(long... counters) {
        for (long counter : counters) {
            if (counter < 0) {
                throw new IllegalArgumentException("negative: " + counter);
            }
        }
    }
}
