package io.trivet.torture.expiry;

import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.watch.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks when records expired, by the first event that reported it: never before their TTL had passed, and soon after
 * that. A new leader restarts the TTL of every lease. A record that came due without a leader, or while the leader
 * could not write, may stay for another 5 s.
 */
public final class ExpiryCheck {

    /**
     * If nothing changes for this long, the store may count it as a time without a leader. The store does so after 2.5
     * s without a time in the log, and the time is written at least every 1.25 s.
     */
    private static final long STANDSTILL = Duration.ofMillis(1_250).toNanos();

    /**
     * How late a record may expire. One second is promised while there is a leader, but a leader that stalls briefly
     * stays the leader.
     */
    private static final long LATE = Duration.ofSeconds(3).toNanos();

    /** A record that comes due within this time before or after a leader change counts as due without a leader. */
    private static final long AROUND = Duration.ofMillis(1_500).toNanos();

    /** How much longer a record that came due without a leader may stay, unless its TTL is shorter. */
    private static final long GRACE = Duration.ofSeconds(5).toNanos();

    /** A period in which records need not expire. */
    private record Outage(long from, long to, Kind kind) {}

    private enum Kind {
        /** Nothing changed. */
        STANDSTILL,
        /** The moment before a new leader was known. */
        ELECTION,
        /** Nodes had hardly any processor time. Each entry may then take seconds, and a record needs two to expire. */
        STARVATION
    }

    private final Map<String, Event> expiries = new HashMap<>();
    private final List<Outage> outages;
    private final long end;
    private final List<String> violations = new ArrayList<>();

    private ExpiryCheck(List<Outage> outages, long end) {
        this.outages = outages;
        this.end = end;
    }

    /**
     * Describes every violation. Empty when everything expired on time.
     *
     * @param events the events of all watches
     * @param leaders when a node began to lead; times are by {@link System#nanoTime()}
     * @param starved the faults that took processor time from nodes
     * @param end until when events were awaited
     */
    public static List<String> check(
            Collection<Lifetime> lifetimes,
            Collection<Event> events,
            List<Long> leaders,
            List<FaultEvent> starved,
            long end) {
        ExpiryCheck check = new ExpiryCheck(outages(events, leaders, starved, end), end);
        events.forEach(event -> event.expired().stream()
                .filter(key -> key.startsWith(ExpiringClient.PREFIX))
                .forEach(key -> check.expiries.merge(key, event, ExpiryCheck::first)));
        lifetimes.forEach(check::check);
        check.expiries.forEach(
                (key, event) -> check.violations.add(key + " ended, and nobody had said when: " + event));
        return check.violations;
    }

    /**
     * The outages, ordered by their start. A new leader first commits what is left in the log, and is known a moment
     * later.
     */
    private static List<Outage> outages(
            Collection<Event> events, List<Long> leaders, List<FaultEvent> starved, long end) {
        List<Long> changes = new ArrayList<>(events.stream()
                .collect(Collectors.toMap(Event::revision, Event::time, Math::min))
                .values());
        changes.sort(null);
        changes.add(end); // a standstill may last until then
        List<Outage> outages = new ArrayList<>();
        for (int i = 1; i < changes.size(); i++) {
            if (changes.get(i) - changes.get(i - 1) >= STANDSTILL) {
                outages.add(new Outage(changes.get(i - 1), changes.get(i), Kind.STANDSTILL));
            }
        }
        leaders.forEach(began -> outages.add(new Outage(began - AROUND, began, Kind.ELECTION)));
        starved.forEach(fault -> outages.add(new Outage(fault.start(), fault.end(), Kind.STARVATION)));
        outages.sort(Comparator.comparingLong(Outage::from));
        return outages;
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
            Event expiry = expiries.remove(key);
            long expiredAt = expiry == null ? end : expiry.time();
            if (expiry != null && expiredAt < one.earliestExpiry()) {
                violations.add(
                        key + " ended " + millis(one.earliestExpiry() - expiredAt) + " early: " + one + ", " + expiry);
            } else if (expiredAt > latestExpiry(one)) {
                violations.add(key + " was still there " + millis(expiredAt - one.due()) + " after its time: " + one
                        + ", " + (expiry == null ? "to the end" : expiry));
            }
        }
    }

    /** The latest permitted expiry. An outage excuses nothing that should have expired before it began. */
    private long latestExpiry(Lifetime one) {
        long ttl = one.ttl.toNanos();
        long latest = one.due() + LATE;
        for (Outage outage : outages) {
            boolean renews = outage.kind() == Kind.ELECTION && !one.lease.isEmpty();
            if (outage.from() <= latest && (renews || outage.to() > one.due() - AROUND)) {
                long stays = switch (outage.kind()) {
                    case STANDSTILL -> Math.min(GRACE, ttl);
                    case ELECTION -> AROUND + (renews ? ttl : GRACE);
                    case STARVATION -> 0;
                };
                latest = Math.max(latest, outage.to() + stays + LATE);
            }
        }
        return latest;
    }

    private static String millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis() + " ms";
    }
}
