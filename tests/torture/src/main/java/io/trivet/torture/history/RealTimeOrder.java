package io.trivet.torture.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the order of revisions agrees with real time in the whole store: a call that had completed before another
 * one was sent must not come after it. A write is placed at its revision. A response that changed nothing is placed
 * right after the write with the store revision that it reflects. Responses at the same revision have no order among
 * themselves.
 *
 * <p>One pass in the order of revisions is enough: of all calls strictly before a call, take the one that was sent
 * last; it must not have been sent after that call completed.
 */
final class RealTimeOrder {

    /** A call and its place in the order. */
    private record Place(Operation operation, long revision, boolean write) {}

    /**
     * Keyed by the call that was sent later. So one stale read is reported once, with the newest call that it missed.
     */
    private final Map<Operation, Violation> violations = new LinkedHashMap<>();

    private @Nullable Place latestSent;

    private RealTimeOrder() {}

    /**
     * Checks all calls.
     *
     * @param writes that took effect, with their revisions
     * @param responses that reflect the current state of the store and did not change it, with its revision
     */
    static List<Violation> check(Collection<Operation> writes, Collection<Operation> responses) {
        List<Place> places = new ArrayList<>();
        writes.forEach(write -> places.add(new Place(write, write.revision(), true)));
        responses.forEach(response -> places.add(new Place(response, response.storeRevision(), false)));
        // the sort is stable, so a write stays before the responses at its revision
        places.sort(Comparator.comparingLong(Place::revision));
        RealTimeOrder order = new RealTimeOrder();
        int from = 0;
        while (from < places.size()) {
            int to = from + 1;
            while (to < places.size() && sameSlot(places.get(from), places.get(to))) {
                to++;
            }
            order.sweep(places.subList(from, to));
            from = to;
        }
        return List.copyOf(order.violations.values());
    }

    private static boolean sameSlot(Place one, Place other) {
        return !one.write() && !other.write() && one.revision() == other.revision();
    }

    private void sweep(List<Place> slot) {
        Place before = latestSent;
        for (Place place : slot) {
            Operation operation = place.operation();
            if (before != null && operation.end() < before.operation().start()) {
                violations.put(
                        before.operation(),
                        new Violation(before.operation().key(), before.revision(), describe(before, operation)));
            }
            if (latestSent == null || operation.start() > latestSent.operation().start()) {
                latestSent = place;
            }
        }
    }

    private static String describe(Place sentLater, Operation doneEarlier) {
        long micros = (sentLater.operation().start() - doneEarlier.end()) / 1000;
        String kind = sentLater.write() ? "order of writes against real time" : "stale answer";
        return kind + ": {" + sentLater.operation() + "} was sent " + micros + " us after the end of {" + doneEarlier
                + "}";
    }
}
