package io.trivet.simulation.run;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Shrinks a failing list of steps by leaving out ever smaller parts of it (Zeller's delta debugging). */
final class Shortening {
    private Shortening() {}

    /**
     * Shortens a list until no single element can be left out.
     *
     * @param fails whether a sublist still fails; the whole list does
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
