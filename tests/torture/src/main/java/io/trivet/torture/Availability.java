package io.trivet.torture;

import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Outcome;
import java.time.Duration;
import java.util.Collection;

/** The times at which a cluster served: a write, or a read that had to be linearizable, succeeded. */
public final class Availability {

    private final long[] answers;

    public Availability(Collection<Operation> operations) {
        answers = operations.stream()
                .filter(operation -> operation.outcome() == Outcome.OK && !operation.stale())
                .mapToLong(Operation::end)
                .sorted()
                .toArray();
    }

    /**
     * The longest time without a successful answer that is within a span of time or continues after its end. Time
     * before the span does not count.
     *
     * @param last when the clients stopped; a time without an answer ends then at the latest
     */
    public Duration longestSilence(long from, long to, long last) {
        long longest = 0;
        long before = from;
        for (long answer : answers) {
            if (answer > from && answer <= last) {
                longest = Math.max(longest, answer - before);
                before = answer;
            }
            if (before > to) {
                return Duration.ofNanos(longest);
            }
        }
        return Duration.ofNanos(Math.max(longest, last - before));
    }
}
