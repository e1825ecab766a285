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
 * Checks what watchers were told against what was written: each revision once, in order, with what it has changed. A write
 * that was never answered may be told of too, at one revision and the same to all. Each revision of the store but the
 * first changes something, so who watches everything hears of each.
 */
public final class WatchCheck {

    /** That of a store without any write. */
    private static final long FIRST = 1;

    private record Write(String key, Optional<String> value) {}

    private final NavigableMap<Long, Map<String, Optional<String>>> written;
    private final List<String> unrecorded;
    private final Set<Write> unanswered = new HashSet<>();

    /** What others were told of revisions that are not in {@link #written}. */
    private final Map<Long, Map<String, Optional<String>>> told = new HashMap<>();

    private final List<String> violations = new ArrayList<>();

    private WatchCheck(Map<Long, Map<String, Optional<String>>> written, List<String> unrecorded) {
        this.written = new TreeMap<>(written);
        this.unrecorded = unrecorded;
    }

    /**
     * Describes every violation. Empty when the watchers were told the truth.
     *
     * @param operations writes of single keys
     * @param written what other revisions have changed
     * @param unrecorded begin the keys of which more may be told
     */
    public static List<String> check(
            Collection<Told> watchers,
            Collection<Operation> operations,
            Map<Long, Map<String, Optional<String>>> written,
            List<String> unrecorded) {
        WatchCheck check = new WatchCheck(written, unrecorded);
        operations.forEach(check::add);
        watchers.forEach(check::check);
        return check.violations;
    }

    /** How much the watchers were told, in words. */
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
            unanswered.add(new Write(operation.key(), value));
        }
    }

    private void check(Told watcher) {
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
                (written.containsKey(event.revision()) ? written : told).get(event.revision());
        if (right == null) {
            event.values().forEach((key, value) -> {
                if (unrecorded.stream().noneMatch(key::startsWith) && !happens(new Write(key, value))) {
                    violations.add("nobody has written " + key + " as told: " + event);
                }
            });
            told.put(event.revision(), event.values());
        } else if (!watched(right, prefixes).equals(event.values())) {
            violations.add("told " + event + ", but it was " + watched(right, prefixes));
        }
    }

    /** Whether a write that was not answered explains an event. Each has a value of its own, and happens once; deletes look alike. */
    private boolean happens(Write write) {
        return write.value().isPresent() ? unanswered.remove(write) : unanswered.contains(write);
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
