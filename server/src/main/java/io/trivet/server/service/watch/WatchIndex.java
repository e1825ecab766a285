package io.trivet.server.service.watch;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyBytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the watches of a key, however many other watches there are: with one look-up for the key, and one for each
 * length of a watched prefix. Not thread-safe.
 */
final class WatchIndex {
    private final Set<Watch> all = new HashSet<>();
    private final Map<KeyBytes, Set<Watch>> byKey = new HashMap<>();
    private final Map<KeyBytes, Set<Watch>> byPrefix = new HashMap<>();

    /** How many of the prefixes have each length. */
    private final TreeMap<Integer, Integer> lengths = new TreeMap<>();

    private final Set<Watch> byRange = new HashSet<>();

    /** The watches that have a last revision, by that revision. They must receive it whichever keys it changes. */
    private final Map<Long, Set<Watch>> byEnd = new HashMap<>();

    Set<Watch> all() {
        return all;
    }

    void add(Watch watch) {
        all.add(watch);
        WatchedKeys keys = watch.keys();
        keys.keys()
                .forEach(key ->
                        byKey.computeIfAbsent(key, same -> new HashSet<>(2)).add(watch));
        for (KeyBytes prefix : keys.prefixes()) {
            byPrefix.computeIfAbsent(prefix, same -> {
                        lengths.merge(prefix.bytes().length, 1, Integer::sum);
                        return new HashSet<>(2);
                    })
                    .add(watch);
        }
        if (keys.range() != null) {
            byRange.add(watch);
        }
        if (watch.until() < Long.MAX_VALUE) {
            byEnd.computeIfAbsent(watch.until(), same -> new HashSet<>()).add(watch);
        }
    }

    void remove(Watch watch) {
        all.remove(watch);
        byRange.remove(watch);
        remove(byEnd, watch.until(), watch);
        watch.keys().keys().forEach(key -> remove(byKey, key, watch));
        for (KeyBytes prefix : watch.keys().prefixes()) {
            if (remove(byPrefix, prefix, watch)) {
                lengths.computeIfPresent(prefix.bytes().length, (length, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /** @return whether it was the last watch under that key */
    private static <K> boolean remove(Map<K, Set<Watch>> watches, K at, Watch watch) {
        Set<Watch> there = watches.get(at);
        return there != null && there.remove(watch) && there.isEmpty() && watches.remove(at) != null;
    }

    /** Whether there is a watch of the key. */
    boolean isWatched(byte[] key) {
        if (byKey.containsKey(new KeyBytes(key))) {
            return true;
        }
        for (int length : lengths.headMap(key.length, true).keySet()) {
            if (byPrefix.containsKey(prefix(key, length))) {
                return true;
            }
        }
        return byRange.stream().anyMatch(watch -> watch.keys().isInRange(key));
    }

    private static KeyBytes prefix(byte[] key, int length) {
        return new KeyBytes(Arrays.copyOf(key, length));
    }

    /** Returns the watches that must receive these changes of one revision. */
    Set<Watch> find(List<KeyChange> changes) {
        Set<Watch> found = new HashSet<>(byEnd.getOrDefault(changes.get(0).revision(), Set.of()));
        changes.forEach(change -> find(change.key(), found));
        return found;
    }

    private void find(byte[] key, Set<Watch> found) {
        found.addAll(byKey.getOrDefault(new KeyBytes(key), Set.of()));
        for (int length : lengths.headMap(key.length, true).keySet()) {
            found.addAll(byPrefix.getOrDefault(prefix(key, length), Set.of()));
        }
        for (Watch watch : byRange) {
            if (watch.keys().isInRange(key)) {
                found.add(watch);
            }
        }
    }
}
