package io.trivet.torture.linearizability;

import io.trivet.torture.linearizability.Effects.Requirement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The writes of unknown outcome of one key. Those with the same requirement and the same effect are interchangeable,
 * and form a group. The earliest of a group is taken first, since it can explain everything that a later one could.
 *
 * <p>In generous mode they may do more than they really can: each compare-and-set takes effect whatever the state is,
 * and any write can change the state to a value that no operation asks for, without being used up. If a history cannot
 * be explained even so, it cannot be explained at all. In this mode there are few possibilities to try.
 */
final class UnknownGroups {

    private record Shape(Requirement requirement, int operand, int effect) {}

    /** Stands for any write in generous mode; it is not used up. */
    static final int FREE = -1;

    private static final int NONE = -2;

    private final List<Shape> shapes = new ArrayList<>();
    private final List<long[]> starts = new ArrayList<>();
    private final Map<Integer, List<Integer>> byEffect = new HashMap<>();
    private final boolean generous;
    private final int[] taken;

    UnknownGroups(Effects unknown, boolean generous) {
        this.generous = generous;
        Map<Shape, List<Long>> groups = new LinkedHashMap<>();
        for (int i = 0; i < unknown.count(); i++) {
            Shape shape = generous
                    ? new Shape(Requirement.NOTHING, Effects.ABSENT, unknown.effects[i])
                    : new Shape(unknown.requirements[i], unknown.operands[i], unknown.effects[i]);
            groups.computeIfAbsent(shape, s -> new ArrayList<>()).add(unknown.starts[i]);
        }
        groups.forEach((shape, members) -> {
            byEffect.computeIfAbsent(shape.effect(), effect -> new ArrayList<>())
                    .add(shapes.size());
            shapes.add(shape);
            starts.add(members.stream().mapToLong(Long::longValue).sorted().toArray());
        });
        taken = new int[shapes.size()];
    }

    int effect(int group) {
        return group == FREE ? Effects.OPAQUE : shapes.get(group).effect();
    }

    void take(int group) {
        if (group != FREE) {
            taken[group]++;
        }
    }

    void giveBack(int group) {
        if (group != FREE) {
            taken[group]--;
        }
    }

    private boolean available(int group, long latestStart) {
        long[] members = starts.get(group);
        return taken[group] < members.length && members[taken[group]] <= latestStart;
    }

    private boolean applies(int group, int state) {
        Shape shape = shapes.get(group);
        return shape.requirement() == Requirement.NOTHING || state == Search.ANYTHING || shape.operand() == state;
    }

    /**
     * All chains of groups that lead from one state to another, with members that have started in time. No chain passes
     * the same state twice, as it could do without the members in between.
     */
    List<int[]> chainsTo(int target, int state, long latestStart) {
        List<int[]> chains = new ArrayList<>();
        collect(target, state, latestStart, new int[0], chains);
        return chains;
    }

    private void collect(int target, int state, long latestStart, int[] suffix, List<int[]> chains) {
        for (int group : byEffect.getOrDefault(target, List.of())) {
            if (!available(group, latestStart) || comesBack(shapes.get(group), suffix, target)) {
                continue;
            }
            int[] chain = new int[suffix.length + 1];
            chain[0] = group;
            System.arraycopy(suffix, 0, chain, 1, suffix.length);
            if (applies(group, state)) {
                chains.add(chain);
            } else {
                collect(shapes.get(group).operand(), state, latestStart, chain, chains);
            }
        }
    }

    private boolean comesBack(Shape shape, int[] chain, int target) {
        return shape.requirement() == Requirement.EQUAL
                && (shape.operand() == target
                        || Arrays.stream(chain).anyMatch(group -> effect(group) == shape.operand()));
    }

    /**
     * All groups that lead from a state to a different one. A chain of several is never needed, since its first member
     * is enough. Values that no operation asks for any more are equivalent, so one of them is enough; a compare-and-set
     * is preferred to a write, which can be used anywhere.
     *
     * @param demand of the remaining operations
     */
    List<int[]> chainsAwayFrom(int state, long latestStart, Demand demand) {
        if (generous) {
            return anyAwayFrom(state, latestStart) ? List.of(new int[] {FREE}) : List.of();
        }
        List<int[]> chains = new ArrayList<>();
        int plain = NONE;
        for (int group = 0; group < taken.length; group++) {
            if (!available(group, latestStart) || !applies(group, state) || effect(group) == state) {
                continue;
            }
            if (demand.isAsked(effect(group))) {
                chains.add(new int[] {group});
            } else if (plain == NONE || shapes.get(group).requirement() == Requirement.EQUAL) {
                plain = group;
            }
        }
        if (plain != NONE) {
            chains.add(0, new int[] {plain});
        }
        return chains;
    }

    private boolean anyAwayFrom(int state, long latestStart) {
        for (int group = 0; group < taken.length; group++) {
            if (effect(group) != state && starts.get(group)[0] <= latestStart) {
                return true;
            }
        }
        return false;
    }
}
