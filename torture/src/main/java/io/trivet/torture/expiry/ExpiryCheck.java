package io.trivet.torture.expiry;

import io.trivet.torture.watch.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Checks when records ended, by the first message that said so: never before their time was over, and soon after it. Leases have their whole
 * ttl again whenever a leader begins. What came due without a leader, or while the leader could not write, may stay for another 5 s.
 */
public final class ExpiryCheck {

    /**
     * When no write succeeds for so long, the store may count that as a time without a leader: it does after 2.5 s without
     * the time in the log, which is written every 1.25 s at least.
     */
    public static final Duration STANDSTILL = Duration.ofMillis(1_250);

    /** A second is promised, while there is a leader. One that hangs for a moment is still the leader afterwards. */
    private static final long LATE = Duration.ofSeconds(3).toNanos();

    /** How long before a new leader something may have come due, or after it, and count as due without a leader. */
    private static final long AROUND = Duration.ofMillis(1_500).toNanos();

    /** How much longer it may then stay, unless its ttl is shorter. */
    private static final long GRACE = Duration.ofSeconds(5).toNanos();

    private final Map<String, Event> ends = new HashMap<>();
    private final List<Long> leaders;
    private final List<Long> resumptions;
    private final long end;
    private final List<String> violations = new ArrayList<>();

    private ExpiryCheck(List<Long> leaders, List<Long> resumptions, long end) {
        this.leaders = leaders;
        this.resumptions = resumptions;
        this.end = end;
    }

    /**
     * Describes every violation. Empty when everything ended on time.
     *
     * @param events what all watches were told
     * @param leaders when a node began to lead; times are by {@link System#nanoTime()}
     * @param resumptions when writes succeeded again after a {@link #STANDSTILL}, also under the same leader
     * @param end until when events were awaited
     */
    public static List<String> check(
            Collection<Lifetime> lifetimes,
            Collection<Event> events,
            List<Long> leaders,
            List<Long> resumptions,
            long end) {
        ExpiryCheck check = new ExpiryCheck(leaders, resumptions, end);
        events.forEach(event -> event.expired().stream()
                .filter(key -> key.startsWith(ExpiringClient.PREFIX))
                .forEach(key -> check.ends.merge(key, event, ExpiryCheck::first)));
        lifetimes.forEach(check::check);
        check.ends.forEach((key, event) -> check.violations.add(key + " ended, and nobody had said when: " + event));
        return check.violations;
    }

    /** How many records there were, in words. */
    public static String summary(Collection<Lifetime> lifetimes) {
        return String.format(
                Locale.ROOT, "%,d records with a ttl, %,d leases", count(lifetimes, false), count(lifetimes, true));
    }

    private static long count(Collection<Lifetime> lifetimes, boolean leases) {
        return lifetimes.stream().filter(one -> one.lease.isEmpty() != leases).count();
    }

    private static Event first(Event one, Event other) {
        return one.time() <= other.time() ? one : other;
    }

    private void check(Lifetime one) {
        for (String key : one.keys) {
            Event told = ends.remove(key);
            long ended = told == null ? end : told.time();
            if (told != null && ended < one.earliestEnd()) {
                violations.add(key + " ended " + millis(one.earliestEnd() - ended) + " early: " + one + ", " + told);
            } else if (ended > latestEnd(one, ended)) {
                violations.add(key + " was still there " + millis(ended - one.due()) + " after its time: " + one + ", "
                        + (told == null ? "to the end" : told));
            }
        }
    }

    /** A new leader first commits what the one before has left in the log, and is known as the leader a moment after that. */
    private long latestEnd(Lifetime one, long ended) {
        boolean isLease = !one.lease.isEmpty();
        LongStream afterElections = leaders.stream()
                .filter(began -> (isLease || began > one.due() - AROUND) && began < ended + AROUND)
                .mapToLong(began -> began + AROUND + (isLease ? one.ttl.toNanos() : GRACE));
        LongStream afterStandstills = resumptions.stream()
                .filter(resumed -> resumed > one.due() - AROUND && resumed < ended + AROUND)
                .mapToLong(resumed -> resumed + Math.min(GRACE, one.ttl.toNanos()));
        return LongStream.concat(afterElections, afterStandstills).reduce(one.due(), Math::max) + LATE;
    }

    private static String millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis() + " ms";
    }
}
