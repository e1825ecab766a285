package io.trivet.torture.watch;

import io.trivet.torture.history.Operation;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * When the store had reached each revision at the latest, according to the clients' responses. A watch may report a
 * change seconds later, as all watches can be on a slow node at once.
 */
public final class RevisionTimes {

    private final NavigableMap<Long, Long> times = new TreeMap<>();

    public RevisionTimes(Collection<Operation> operations) {
        operations.forEach(operation -> times.merge(operation.storeRevision(), operation.end(), Math::min));
        long earliest = Operation.NEVER;
        for (Map.Entry<Long, Long> time : times.descendingMap().entrySet()) {
            earliest = Math.min(earliest, time.getValue());
            time.setValue(earliest);
        }
    }

    /** The event with the time of the first response that had its revision or a later one, if that came earlier. */
    public Event backdate(Event event) {
        Map.Entry<Long, Long> reached = times.ceilingEntry(event.revision());
        long time = reached == null ? event.time() : Math.min(event.time(), reached.getValue());
        return new Event(event.node(), event.revision(), time, event.values(), event.expired());
    }
}
