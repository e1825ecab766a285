package io.trivet.statemachine.command;

import java.util.Locale;

/**
 * Whether the cluster itself requires tokens, whatever a member's configuration says. Log entries and the store encode it by its
 * number.
 */
public enum TokenRequirement {
    /** Each member follows its configuration. The leader stores the requirement once all members have a root token. */
    NONE(0),
    /** No member serves a client without a token. */
    STORED(1),
    /**
     * As {@link #NONE}, but the leader does not store the requirement, so that the operator has time to remove the root tokens. This
     * lasts until a member runs without one.
     */
    CLEARED(2);

    private final int number;

    TokenRequirement(int number) {
        this.number = number;
    }

    /** Whether the leader may make this change by itself. It never leaves {@link #STORED}. */
    public boolean leadsTo(TokenRequirement next) {
        return (this == NONE && next == STORED) || (this == CLEARED && next == NONE);
    }

    /** The name in the API. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public ByteWriter write(ByteWriter out) {
        return out.unsignedByte(number);
    }

    public static TokenRequirement read(ByteReader in) {
        int number = in.unsignedByte();
        for (TokenRequirement requirement : values()) {
            if (requirement.number == number) {
                return requirement;
            }
        }
        throw in.malformed("a token requirement of kind " + number);
    }
}
