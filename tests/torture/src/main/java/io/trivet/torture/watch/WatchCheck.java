package io.trivet.torture.watch;

import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the watchers' events against the writes: each revision must arrive once, in order, with its changes. A write
 * that never got a response may appear too, at one revision, which is the same for all watchers. Each revision of the
 * store but the first changes something, so a watcher of all keys must receive each one.
 */
public final class WatchCheck {

    /** The revision of a store without any write. */
    private static final long FIRST = 1;

    private record Write(String key, Optional<String> value) {}

    private final NavigableMap<Long, Map<String, Optional<String>>> written;
    private final List<String> unrecorded;
    private final Set<Write> unknownWrites = new HashSet<>();

    /** What earlier watchers received for the revisions that are not in {@link #written}. */
    private final Map<Long, Map<String, Optional<String>>> received = new HashMap<>();

    private final List<String> violations = new ArrayList<>();

    private WatchCheck(Map<Long, Map<String, Optional<String>>> written, List<String> unrecorded) {
        this.written = new TreeMap<>(written);
        this.unrecorded = unrecorded;
    }

    /**
     * Describes every violation. Empty when all events are correct.
     *
     * @param operations writes of single keys
     * @param written what other revisions have changed
     * @param unrecorded the prefixes of keys that can change without a recorded write
     */
    public static List<String> check(
            Collection<ReceivedEvents> watchers,
            Collection<Operation> operations,
            Map<Long, Map<String, Optional<String>>> written,
            List<String> unrecorded) {
        WatchCheck check = new WatchCheck(written, unrecorded);
        operations.forEach(check::add);
        watchers.forEach(check::check);
        return check.violations;
    }

    /** The numbers of watches, events and streams, in words. */
    public static String summary(Collection<Watcher> watchers) {
        return String.format(
                Locale.ROOT,
                "%,d watches: %,d events in %,d streams",
                watchers.size(),
                watchers.stream().mapToInt(watcher -> watcher.events().size()).sum(),
                watchers.stream().mapToInt(Watcher::streams).sum());
    }

    private void add(Operation operation) {
        Optional<String> value = Optional.ofNullable(operation.result());
        if (operation.isAppliedWrite()) {
            written.put(operation.revision(), Map.of(operation.key(), value));
        } else if (operation.outcome() == Outcome.UNKNOWN) {
            unknownWrites.add(new Write(operation.key(), value));
        }
    }

    private void check(ReceivedEvents watcher) {
        List<String> prefixes = watcher.prefixes();
        Set<Long> due = new HashSet<>();
        written.forEach((revision, values) -> {
            if (!watched(values, prefixes).isEmpty()) {
                due.add(revision);
            }
        });
        long before = 0;
        for (Event event : watcher.events()) {
            if (event.revision() <= before) {
                violations.add("told after revision " + before + ": " + event);
            } else if (prefixes.isEmpty() && !watcher.jumps().contains(before)) {
                for (long missing = Math.max(FIRST, before) + 1; missing < event.revision(); missing++) {
                    due.add(missing);
                }
            }
            due.remove(event.revision());
            compare(event, prefixes);
            before = Math.max(before, event.revision());
        }
        String who = prefixes.isEmpty() ? "everything" : String.join(" and ", prefixes);
        due.stream()
                .sorted()
                .map(revision -> "who watched " + who + " was not told of revision " + revision + ": "
                        + written.getOrDefault(revision, Map.of()))
                .forEach(violations::add);
    }

    private void compare(Event event, List<String> prefixes) {
        Map<String, Optional<String>> right =
                (written.containsKey(event.revision()) ? written : received).get(event.revision());
        if (right == null) {
            event.values().forEach((key, value) -> {
                if (unrecorded.stream().noneMatch(key::startsWith) && !happens(new Write(key, value))) {
                    violations.add("nobody has written " + key + " as told: " + event);
                }
            });
            received.put(event.revision(), event.values());
        } else if (!watched(right, prefixes).equals(event.values())) {
            violations.add("told " + event + ", but it was " + watched(right, prefixes));
        }
    }

    /**
     * Whether a write without a response explains an event. Each put has a unique value, and happens once; deletes look
     * alike.
     */
    private boolean happens(Write write) {
        return write.value().isPresent() ? unknownWrites.remove(write) : unknownWrites.contains(write);
    }

    private static Map<String, Optional<String>> watched(Map<String, Optional<String>> values, List<String> prefixes) {
        if (prefixes.isEmpty()) {
            return values;
        }
        Map<String, Optional<String>> watched = new HashMap<>(values);
        watched.keySet().removeIf(key -> prefixes.stream().noneMatch(key::startsWith));
        return watched;
    }
}
