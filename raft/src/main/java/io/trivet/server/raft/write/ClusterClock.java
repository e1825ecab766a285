package io.trivet.server.raft.write;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.trivet.server.raft.leader.Leadership;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.ClusterTime;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The cluster's time, by which records and leases expire. The leader counts it with its monotonic clock, and writes it into
 * the log with each command that needs it. Followers, and the next leader, continue from these entries. No wall clock is
 * involved. Thread-safe.
 */
public final class ClusterClock {
    /** Two monotonic clocks drift apart by less than 1/DRIFT of the elapsed time. */
    private static final int DRIFT = 1_000;

    private final Supplier<ClusterTime> applied;
    private final LongSupplier nanoTime;
    private final Leadership leadership;
    private final StallDetector stalls = new StallDetector();
    private ClusterTime seen;
    private long seenAt;

    /** By how much the cluster's time is ahead of the monotonic clock, in nanoseconds. */
    private volatile long ahead;

    private volatile long earliest;

    /**
     * @param applied the time of the last applied entry that has a timestamp
     * @param nanoTime the monotonic clock
     */
    public ClusterClock(Supplier<ClusterTime> applied, Leadership leadership, LongSupplier nanoTime) {
        this.applied = applied;
        this.leadership = leadership;
        this.nanoTime = nanoTime;
        this.seen = applied.get();
        this.seenAt = nanoTime.getAsLong();
        this.ahead = ahead(seen, seenAt);
    }

    private static long ahead(ClusterTime time, long nanos) {
        return MILLISECONDS.toNanos(time.millis()) - nanos;
    }

    /** Follows the leader's time, unless this node leads. Called on the apply thread when entries were applied. */
    public void entriesApplied() {
        ClusterTime time = applied.get();
        if (time.millis() != seen.millis()) {
            follow(time);
        }
        stalls.applied(time.millis(), millis());
    }

    private void follow(ClusterTime time) {
        long now = nanoTime.getAsLong();
        if (!leadership.isEstablished()) {
            // A leader's last entry may be applied seconds later, once there is another leader. Counting from the
            // entry before is more exact then.
            long counted = time.term() == seen.term() ? ahead - (now - seenAt) / DRIFT : Long.MIN_VALUE;
            ahead = Math.max(ahead(time, now), counted);
        }
        seen = time;
        seenAt = now;
    }

    /** The current cluster time, as far as this node knows. On a follower it may lag a little. */
    public long millis() {
        return Math.max(earliest, NANOSECONDS.toMillis(nanoTime.getAsLong() + ahead));
    }

    /**
     * Sets a lower bound: the time of a takeover. The clock shows no earlier time, even before the takeover's entry is
     * applied.
     */
    public void notBefore(long millis) {
        earliest = millis;
    }

    /**
     * Builds the entry for writes that this node appends as the leader. It has the cluster time if a write needs it, or
     * has an idempotency key, which is kept for a day of cluster time. Such an entry also reports {@linkplain StallDetector stalls}.
     */
    public Proposal stamp(List<Write> writes, long wallMillis) {
        boolean needsTime = false;
        for (Write write : writes) {
            needsTime |= needsTime(write);
        }
        long now = needsTime ? millis() : 0;
        long stalledSince = needsTime ? stalls.appending(now) : 0;
        return new Proposal(Math.max(0, wallMillis), now, stalledSince, writes);
    }

    private static boolean needsTime(Write write) {
        return write.command() instanceof Command.Compact // needs it only if its token may have expired
                ? write.token() != null && !TokenVersion.ROOT.equals(write.token())
                : write.needsTime();
    }

    /** Whether this node may assign timestamps: it leads, and has applied the entries of all earlier leaders. */
    boolean isLeading() {
        return leadership.isEstablished();
    }
}
