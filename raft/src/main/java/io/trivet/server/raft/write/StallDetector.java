package io.trivet.server.raft.write;

import io.trivet.statemachine.storage.ClusterTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Notices that a leader's entries take too long to be applied. The log alone does not show that, as renewals are appended
 * while earlier entries wait. A slow entry is reported by all later ones, until one that was appended after its end has
 * been applied: a report in flight may still be lost. All times are the cluster's. Thread-safe.
 */
final class StallDetector {
    private static final long PENDING = Long.MAX_VALUE;

    /** The entries that are in flight, or were slow and are not reported yet; oldest first. */
    private final Deque<Appended> entries = new ArrayDeque<>();

    private static final class Appended {
        final long millis;
        long appliedAt = PENDING;

        Appended(long millis) {
            this.millis = millis;
        }

        boolean isSlow(long now) {
            return Math.min(now, appliedAt) - millis > ClusterTime.MAX_SILENCE_MILLIS;
        }
    }

    /** Records a new entry, and returns the time of the oldest slow one before it; 0 if there is none. */
    synchronized long appending(long now) {
        if (entries.isEmpty() || entries.getLast().millis < now) {
            entries.addLast(new Appended(now));
        }
        Appended oldest = entries.getFirst();
        return oldest.isSlow(now) ? oldest.millis : 0;
    }

    /** Records that the log is applied up to an entry's time. An earlier entry that was refused counts as applied too. */
    synchronized void applied(long entryMillis, long now) {
        for (Iterator<Appended> each = entries.iterator(); each.hasNext(); ) {
            Appended entry = each.next();
            if (entry.millis > entryMillis) {
                return;
            }
            entry.appliedAt = Math.min(entry.appliedAt, now);
            if (!entry.isSlow(now) || entry.appliedAt <= entryMillis) {
                each.remove();
            }
        }
    }
}
