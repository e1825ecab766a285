package io.trivet.testing;

/** How often tests repeat their steps. {@code -Dtrivet.rounds=} overrides each number. */
public final class Rounds {

    private Rounds() {}

    public static int count(int usual) {
        return Integer.getInteger("trivet.rounds", usual);
    }
}
