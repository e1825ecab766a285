package io.trivet.testing;

/** How often tests repeat their steps. {@code -Dtrivet.rounds=} overrides each number. */
public final class Rounds {

    private Rounds() {}

    public static int count(int usual) {
        return Integer.getInteger("trivet.rounds", usual);
    }

    /** For a test of the first tier: few rounds in {@code mvn verify}, and more with {@code -Pfull}. */
    public static int count(int few, int full) {
        return count(Boolean.getBoolean("trivet.full") ? full : few);
    }
}
