package io.trivet.torture.linearizability;

import io.trivet.torture.linearizability.Effects.Requirement;

/** Counts for each value how many operations that are not ordered yet require it, and how many can produce it. */
final class Demand {

    private final int[] asked;
    private final int[] needed;
    private final int[] sources;

    /** Counts all operations. An unknown write need not happen, so it does not need a value, but it may ask for one. */
    Demand(Effects known, Effects unknown) {
        int states = 1 + Math.max(known.greatest(), unknown.greatest());
        asked = new int[states];
        needed = new int[states];
        sources = new int[states];
        for (int i = 0; i < known.count(); i++) {
            count(known, i, 1);
        }
        for (int i = 0; i < unknown.count(); i++) {
            sources[unknown.effects[i]]++;
            if (unknown.requirements[i] != Requirement.NOTHING) {
                asked[unknown.operands[i]]++;
            }
        }
    }

    /** Adds or removes an operation. */
    void count(Effects known, int i, int change) {
        if (known.requirements[i] != Requirement.NOTHING) {
            asked[known.operands[i]] += change;
        }
        if (known.requirements[i] == Requirement.EQUAL) {
            needed[known.operands[i]] += change;
        }
        if (known.effects[i] != Effects.KEEP) {
            sources[known.effects[i]] += change;
        }
    }

    /** Adds or removes an unknown write that could produce a value. */
    void countSource(int value, int change) {
        sources[value] += change;
    }

    /** Whether any operation asks for a value. All values that none asks for are equivalent. */
    boolean isAsked(int state) {
        return state == Search.ANYTHING || asked[state] > 0;
    }

    /** Whether no order is possible once a value is gone: an operation needs it, and none can produce it again. */
    boolean mustStay(int state) {
        return state != Search.ANYTHING && needed[state] > 0 && sources[state] == 0;
    }
}
