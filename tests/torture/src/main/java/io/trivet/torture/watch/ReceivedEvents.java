package io.trivet.torture.watch;

import java.util.List;
import java.util.Set;

/**
 * The events that one watcher received, from the first revision to the last.
 *
 * @param prefixes the prefixes that it watched; empty for all keys
 * @param events in the order of their arrival
 * @param jumps the revisions after which it continued at a restored cluster, or one that took over
 */
public record ReceivedEvents(List<String> prefixes, List<Event> events, Set<Long> jumps) {

    /** The events of a run without a restore or takeover. */
    public ReceivedEvents(List<String> prefixes, List<Event> events) {
        this(prefixes, events, Set.of());
    }
}
