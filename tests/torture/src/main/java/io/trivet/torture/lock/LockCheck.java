package io.trivet.torture.lock;

import io.trivet.torture.lock.Holding.Guarded;
import io.trivet.torture.watch.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that no client loses a lock before its TTL has passed or it releases the lock, and that writes under a lock
 * succeed as long as it is held, and never after that. A holder's fencing token is the revision that granted the lock.
 * The watchers' events show when the lock was granted, and when it was lost.
 */
public final class LockCheck {

    /** The changes of each lock, by revision. For each revision, this is the event that a watcher received first. */
    private final Map<String, NavigableMap<Long, Event>> locks = new HashMap<>();

    private final List<String> violations = new ArrayList<>();

    private LockCheck() {}

    /**
     * Describes every violation. Empty when each lock had one holder at a time.
     *
     * @param events the events that the watchers received
     */
    public static List<String> check(Collection<Holding> holdings, Collection<Event> events) {
        LockCheck check = new LockCheck();
        events.forEach(check::add);
        holdings.forEach(check::check);
        return check.violations;
    }

    /** The numbers of grants and writes, in words. */
    public static String summary(Collection<Holding> holdings) {
        List<Guarded> writes =
                holdings.stream().flatMap(holding -> holding.writes.stream()).toList();
        return String.format(
                Locale.ROOT,
                "%,d locks granted, %,d writes under them, %,d too late",
                holdings.size(),
                writes.size(),
                writes.stream().filter(write -> !write.accepted()).count());
    }

    private void add(Event event) {
        for (String key : event.values().keySet()) {
            if (key.startsWith(LockClient.PREFIX)) {
                locks.computeIfAbsent(key, lock -> new TreeMap<>())
                        .merge(event.revision(), event, (one, other) -> one.time() <= other.time() ? one : other);
            }
        }
    }

    private void check(Holding holding) {
        NavigableMap<Long, Event> changes = locks.getOrDefault(holding.lock, new TreeMap<>());
        Event granted = changes.get(holding.token);
        if (granted == null
                || !Optional.of(holding.value).equals(granted.values().get(holding.lock))) {
            violations.add(holding.lock + " was never granted to " + holding);
            return;
        }
        Map.Entry<Long, Event> lost = changes.higherEntry(holding.token);
        if (lost != null && lost.getValue().time() < holding.entitledUntil()) {
            violations.add(holding.lock + " was taken from " + holding + ", "
                    + Duration.ofNanos(holding.entitledUntil() - lost.getValue().time())
                            .toMillis()
                    + " ms before its time was over: " + lost.getValue());
        }
        long end = lost == null ? Long.MAX_VALUE : lost.getKey();
        for (Guarded write : holding.writes) {
            if (write.accepted() && write.revision() > end) {
                violations.add("a write of revision " + write.revision() + " succeeded under " + holding.lock
                        + ", which " + holding + " had lost: " + lost.getValue());
            } else if (!write.accepted() && write.revision() < end) {
                violations.add("a write was refused at revision " + write.revision() + ", when " + holding + " held "
                        + holding.lock);
            }
        }
    }
}
