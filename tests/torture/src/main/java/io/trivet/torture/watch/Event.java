package io.trivet.torture.watch;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The changes of one revision, as a watch received them.
 *
 * @param time when the event arrived, by {@link System#nanoTime()}
 * @param values the new values of the changed keys; empty for deleted keys
 * @param expired the keys that have expired
 */
public record Event(String node, long revision, long time, Map<String, Optional<String>> values, Set<String> expired) {

    @Override
    public String toString() {
        return "revision " + revision + " through " + node + ": " + values;
    }
}
