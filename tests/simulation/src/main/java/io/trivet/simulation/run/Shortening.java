package io.trivet.simulation.run;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds few steps that still fail: leaves out parts of them, smaller ones each time (Zeller's delta debugging). */
final class Shortening {
    private Shortening() {}

    /**
     * Shortens a list until no single element can be left out.
     *
     * @param fails whether some of the elements fail; all of them do
     */
    static <T> List<T> of(List<T> all, Predicate<List<T>> fails) {
        List<T> shortest = all;
        for (int part = Math.max(1, all.size() / 2); part > 0; part = part == 1 ? 0 : (part + 1) / 2) {
            List<T> before;
            do {
                before = shortest;
                for (int from = 0; from < shortest.size(); ) {
                    List<T> shorter = new ArrayList<>(shortest);
                    shorter.subList(from, Math.min(shortest.size(), from + part))
                            .clear();
                    if (fails.test(shorter)) {
                        shortest = shorter;
                    } else {
                        from += part;
                    }
                }
            } while (part == 1 && shortest.size() < before.size());
        }
        return shortest;
    }
}
