package io.trivet.torture;

import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Outcome;
import java.time.Duration;
import java.util.Collection;

/** The times at which a cluster was available, as shown by a successful write or linearizable read. */
public final class Availability {

    private final long[] responseTimes;

    public Availability(Collection<Operation> operations) {
        responseTimes = operations.stream()
                .filter(operation -> operation.outcome() == Outcome.OK && !operation.stale())
                .mapToLong(Operation::end)
                .sorted()
                .toArray();
    }

    /**
     * The longest gap between successful responses that overlaps the given span. A gap may continue after the span's
     * end, but time before its start does not count.
     *
     * @param last when the clients stopped; a gap ends then at the latest
     */
    public Duration longestSilence(long from, long to, long last) {
        long longest = 0;
        long before = from;
        for (long responseTime : responseTimes) {
            if (responseTime > from && responseTime <= last) {
                longest = Math.max(longest, responseTime - before);
                before = responseTime;
            }
            if (before > to) {
                return Duration.ofNanos(longest);
            }
        }
        return Duration.ofNanos(Math.max(longest, last - before));
    }
}
