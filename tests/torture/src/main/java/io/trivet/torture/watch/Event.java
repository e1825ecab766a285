package io.trivet.torture.watch;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a watch told of a revision.
 *
 * @param time when it came, by {@link System#nanoTime()}
 * @param values of the keys that it has changed; empty for those that it has deleted
 * @param expired the keys whose time was over
 */
public record Event(String node, long revision, long time, Map<String, Optional<String>> values, Set<String> expired) {

    @Override
    public String toString() {
        return "revision " + revision + " through " + node + ": " + values;
    }
}
