package io.trivet.statemachine.command;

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
