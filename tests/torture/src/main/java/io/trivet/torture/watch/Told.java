package io.trivet.torture.watch;

import java.util.List;
import java.util.Set;

/**
 * What one client was told from the first revision to the last.
 *
 * @param prefixes of the keys that it watched; all keys if there is none
 * @param events in the order in which they came
 * @param jumps the revisions after which it continued at a restored cluster, or one that took over
 */
public record Told(List<String> prefixes, List<Event> events, Set<Long> jumps) {

    /** Of a single cluster. */
    public Told(List<String> prefixes, List<Event> events) {
        this(prefixes, events, Set.of());
    }
}
