package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The options of a read.
 *
 * @param consistency linearizable, or whatever this node has
 * @param maxStale for stale reads, the maximum staleness; null for any age
 * @param minRevision wait until this node has this revision; 0 for none
 * @param revision read the past state at this revision; 0 for the present
 * @param at read the past state at this time, in place of a revision; null for none
 * @param timeout how long the caller waits until the store is fresh enough
 * @param queueTimeout how long it waits in total, including the time that the read is queued on this node
 */
public record ReadOptions(
        Consistency consistency,
        @Nullable Duration maxStale,
        long minRevision,
        long revision,
        @Nullable Instant at,
        Duration timeout,
        QueueTimeout queueTimeout) {

    /** Options without a time to read at. */
    public ReadOptions(
            Consistency consistency,
            @Nullable Duration maxStale,
            long minRevision,
            long revision,
            Duration timeout,
            QueueTimeout queueTimeout) {
        this(consistency, maxStale, minRevision, revision, null, timeout, queueTimeout);
    }

    /** Uses one duration as both the timeout and the queue timeout. */
    public ReadOptions(
            Consistency consistency, @Nullable Duration maxStale, long minRevision, long revision, Duration timeout) {
        this(consistency, maxStale, minRevision, revision, timeout, QueueTimeout.of(timeout));
    }

    public enum Consistency {
        /** The result reflects every write that was acknowledged before the read was sent. */
        LINEARIZABLE,
        /** The result is what this node has, which may be old. */
        STALE
    }

    /** Whether a past state is to be read. */
    public boolean isPast() {
        return revision > 0 || at != null;
    }

    /** The deadline of a read that begins now. */
    public Deadline deadline(Scheduler scheduler) {
        return Deadline.after(timeout, queueTimeout, scheduler);
    }

    /** Options for a linearizable read of the newest state, which waits no longer in a queue than for the cluster. */
    public static ReadOptions linearizable(Duration timeout) {
        return linearizable(timeout, QueueTimeout.of(timeout));
    }

    /** Options for a linearizable read of the newest state. */
    public static ReadOptions linearizable(Duration timeout, QueueTimeout queueTimeout) {
        return new ReadOptions(Consistency.LINEARIZABLE, null, 0, 0, timeout, queueTimeout);
    }
}
