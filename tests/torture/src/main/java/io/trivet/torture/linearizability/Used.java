package io.trivet.torture.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unknown writes that have been used on the way to a configuration, as the number of members of each group. It is a
 * list that shares its tail with those of the previous configurations, so each costs only what it adds.
 */
final class Used {

    static final Used NONE = new Used(-1, null);

    private final int group;
    private final @Nullable Used rest;
    private final int length;

    private Used(int group, @Nullable Used rest) {
        this.group = group;
        this.rest = rest;
        this.length = rest == null ? 0 : rest.length + 1;
    }

    /** These writes, plus one member of each of these groups; {@link UnknownGroups#FREE} adds none. */
    Used and(int[] groups) {
        Used all = this;
        for (int more : groups) {
            all = more == UnknownGroups.FREE ? all : new Used(more, all);
        }
        return all;
    }

    /** Whether the other one has used all of these writes, or more. */
    boolean isWithin(Used other) {
        if (length > other.length) {
            return false;
        }
        List<Integer> ours = new ArrayList<>();
        Deque<Integer> theirs = new ArrayDeque<>();
        Used one = this;
        Used two = other;
        while (one != two && one != null && two != null) {
            if (one.length > two.length) {
                ours.add(one.group);
                one = one.rest;
            } else {
                theirs.add(two.group);
                two = two.rest;
            }
        }
        for (Integer group : ours) {
            if (!theirs.removeFirstOccurrence(group)) {
                return false;
            }
        }
        return true;
    }
}
