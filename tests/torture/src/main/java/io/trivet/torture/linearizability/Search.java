package io.trivet.torture.linearizability;

import io.trivet.torture.linearizability.Effects.Requirement;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches for an order of one key's operations that agrees with real time and with every response. This is Wing and
 * Gong's algorithm ("Testing and verifying concurrent objects", 1993), with Lowe's memoization of the configurations
 * that led nowhere ("Testing for linearizability", 2017). A configuration is the set of operations that are already
 * ordered, and the state after them.
 *
 * <p>The next operation can be any that started before the first end among the remaining ones. Two observations keep
 * the search short:
 *
 * <ul>
 *   <li>An operation that does not change the state and is legal now is ordered at once and for good. Every order
 *       without it is also possible with it.
 *   <li>A write of unknown outcome has to be considered only right before an operation that is illegal without it.
 *       Anywhere else there are two cases. Either the next operation overwrites it; then it might as well never have
 *       happened. Or the next operation is legal without it too; then it can be moved after that one. Chains of several
 *       are needed if a compare-and-set of unknown outcome needs the value of another write.
 * </ul>
 *
 * <p>The unknown writes that have been used are not part of a configuration, but are remembered with it ({@link
 * Configurations}): if it leads nowhere, it also leads nowhere with more of them used up. Without this rule, an
 * operation that no order can explain would be tried with every set of unknown writes before it. Unknown writes are
 * tried only when everything else has failed. And the search does not leave a value that is still needed, if no
 * operation can produce it again ({@link Demand}).
 *
 * <p>Configurations are remembered by a hash of 128 bits. If two had the same hash, the search could miss an order and
 * report a violation that is none; it could never miss a violation. With a billion configurations the odds are below 1
 * : 10^20.
 *
 * <p>Used by one thread, and only once.
 */
final class Search {

    /** The unknown state before a window of a history: it is whatever the first response says. */
    static final int ANYTHING = -2;

    /** The search has reached its limit. */
    static final class TooLongException extends RuntimeException {
        TooLongException(int configurations) {
            super("not decided after " + configurations + " configurations");
        }
    }

    /** A possible next step: a chain of unknown writes, and the operation after it. */
    private record Move(int[] chain, int operation) {}

    /** A configuration on the current path, with everything that is undone when it leads nowhere. */
    private static final class Frame {
        private final int state;
        private final Used used;
        private final List<Integer> ordered = new ArrayList<>();
        private List<Move> moves = List.of();
        private int next;
        private boolean unknownTried = true;

        Frame(int state, Used used) {
            this.state = state;
            this.used = used;
        }
    }

    private static final int[] NO_CHAIN = {};

    private final Effects known;
    private final UnknownGroups unknown;
    private final int limit;
    private final int head;
    private final int[] following;
    private final int[] preceding;
    private final Configurations visited = new Configurations();
    private final Demand demand;
    private long furthest = Long.MIN_VALUE;
    private int left;
    private long high;
    private long low;

    /**
     * Creates a search.
     *
     * @param known the operations that got a response, ordered by their start
     * @param unknown the writes of unknown outcome
     * @param generous whether the unknown writes may do more than they really can; then only a failure means anything
     * @param limit how many configurations may be added and compared
     */
    Search(Effects known, Effects unknown, boolean generous, int limit) {
        this.known = known;
        this.unknown = new UnknownGroups(unknown, generous);
        this.limit = limit;
        this.left = known.count();
        this.head = known.count();
        this.following = new int[head + 1];
        this.preceding = new int[head + 1];
        for (int i = 0; i <= head; i++) {
            following[i] = i == head ? 0 : i + 1;
            preceding[i] = i == 0 ? head : i - 1;
        }
        this.demand = new Demand(known, unknown);
    }

    /** The latest time up to which all operations that had ended could be ordered. */
    long furthest() {
        return furthest;
    }

    /**
     * Whether there is an order.
     *
     * @param initial the state before all operations
     * @throws TooLongException when the limit is reached
     */
    boolean succeeds(int initial) {
        List<Frame> path = new ArrayList<>();
        enter(path, initial, Used.NONE);
        while (left > 0) {
            Frame frame = path.get(path.size() - 1);
            if (frame.next < frame.moves.size()) {
                Move move = frame.moves.get(frame.next++);
                int after = make(move, frame.state);
                if (losesAValue(move, frame.state, after)) {
                    undo(move);
                } else {
                    enter(path, after, frame.used.and(move.chain()));
                }
                continue;
            }
            if (!frame.unknownTried) {
                frame.unknownTried = true;
                frame.moves = movesWithUnknown(frame.state);
                frame.next = 0;
                continue;
            }
            leave(frame);
            path.remove(path.size() - 1);
            if (path.isEmpty()) {
                return false;
            }
            Frame above = path.get(path.size() - 1);
            undo(above.moves.get(above.next - 1));
        }
        return true;
    }

    /** Enters a configuration. It has no moves if it is known to lead nowhere. */
    private void enter(List<Frame> path, int reached, Used used) {
        Frame frame = new Frame(reached, used);
        path.add(frame);
        orderWhatKeeps(frame);
        if (left == 0) {
            return;
        }
        int state = demand.isAsked(reached) ? reached : Effects.OPAQUE;
        if (!visited.add(high ^ mix(state, 3), (low ^ mix(state, 4)) | 1, used)) {
            return;
        }
        if (visited.work() > limit) {
            throw new TooLongException(limit);
        }
        furthest = Math.max(furthest, firstEnd());
        frame.moves = moves(reached);
        frame.unknownTried = false;
    }

    private void leave(Frame frame) {
        for (int i = frame.ordered.size() - 1; i >= 0; i--) {
            putBack(frame.ordered.get(i));
        }
    }

    private void orderWhatKeeps(Frame frame) {
        boolean again = true;
        while (again && left > 0) {
            again = false;
            long firstEnd = firstEnd();
            for (int i = following[head]; i != head && known.starts[i] <= firstEnd; i = following[i]) {
                boolean binds = frame.state == ANYTHING && known.requirements[i] == Requirement.EQUAL;
                if (known.effects[i] == Effects.KEEP && !binds && legal(i, frame.state)) {
                    takeOut(i);
                    frame.ordered.add(i);
                    again = true;
                }
            }
        }
    }

    private List<Move> moves(int state) {
        List<Move> moves = new ArrayList<>();
        long firstEnd = firstEnd();
        for (int i = following[head]; i != head && known.starts[i] <= firstEnd; i = following[i]) {
            if (legal(i, state)) {
                moves.add(new Move(NO_CHAIN, i));
            }
        }
        return moves;
    }

    private List<Move> movesWithUnknown(int state) {
        List<Move> moves = new ArrayList<>();
        long firstEnd = firstEnd();
        for (int i = following[head]; i != head && known.starts[i] <= firstEnd; i = following[i]) {
            if (!legal(i, state)) {
                List<int[]> chains = known.requirements[i] == Requirement.EQUAL
                        ? unknown.chainsTo(known.operands[i], state, firstEnd)
                        : unknown.chainsAwayFrom(state, firstEnd, demand);
                for (int[] chain : chains) {
                    moves.add(new Move(chain, i));
                }
            }
        }
        return moves;
    }

    private boolean legal(int i, int state) {
        return switch (known.requirements[i]) {
            case NOTHING -> true;
            case EQUAL -> state == known.operands[i] || state == ANYTHING;
            case DIFFERENT -> state != known.operands[i];
        };
    }

    /** The earliest end among the remaining operations: one that starts later cannot come next. */
    private long firstEnd() {
        long first = Long.MAX_VALUE;
        for (int i = following[head]; i != head && known.starts[i] <= first; i = following[i]) {
            first = Math.min(first, known.ends[i]);
        }
        return first;
    }

    /** Makes a move and returns the state after it. */
    private int make(Move move, int before) {
        int state = before;
        for (int group : move.chain()) {
            unknown.take(group);
            demand.countSource(unknown.effect(group), -1);
            state = unknown.effect(group);
        }
        int i = move.operation();
        takeOut(i);
        if (known.effects[i] != Effects.KEEP) {
            return known.effects[i];
        }
        return state == ANYTHING && known.requirements[i] == Requirement.EQUAL ? known.operands[i] : state;
    }

    /** Whether a move that was made leaves a value that is still needed and cannot be produced again. */
    private boolean losesAValue(Move move, int before, int after) {
        boolean lost = before != after && demand.mustStay(before);
        for (int group : move.chain()) {
            lost |= unknown.effect(group) != after && demand.mustStay(unknown.effect(group));
        }
        return lost;
    }

    private void undo(Move move) {
        putBack(move.operation());
        for (int group : move.chain()) {
            unknown.giveBack(group);
            demand.countSource(unknown.effect(group), 1);
        }
    }

    private void takeOut(int i) {
        following[preceding[i]] = following[i];
        preceding[following[i]] = preceding[i];
        left--;
        demand.count(known, i, -1);
        toggle(i);
    }

    private void putBack(int i) {
        following[preceding[i]] = i;
        preceding[following[i]] = i;
        left++;
        demand.count(known, i, 1);
        toggle(i);
    }

    private void toggle(int i) {
        high ^= mix(i, 1);
        low ^= mix(i, 2);
    }

    /** SplitMix64's finalizer (Steele, Lea, Flood, 2014). */
    private static long mix(long what, long stream) {
        long z = (what + 1) * 0x9E3779B97F4A7C15L + stream * 0xD1B54A32D192ED03L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
