package io.trivet.server.service;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates which states of the store are old, from samples of its revision. The number of samples is bounded whatever
 * the age, so a state may count as young for a little longer. Used by one thread. Times are from
 * {@link Scheduler#nanoTime}.
 */
final class RevisionAges {
    private static final int MAX_SAMPLES = 256;

    private record Sample(long at, long revision) {}

    private final long minAgeNanos;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long old;

    RevisionAges(Duration minAge) {
        this.minAgeNanos = minAge.toNanos();
    }

    /**
     * Takes a sample.
     *
     * @param revision the store's revision, read before {@code now}
     * @return a revision before which every state was replaced by a newer one at least the minimum age ago
     */
    long oldBefore(long revision, long now) {
        Sample last = samples.peekLast();
        if (last == null || now - last.at() >= minAgeNanos / MAX_SAMPLES) {
            samples.add(new Sample(now, revision));
        }
        for (Sample first = samples.peek(); first != null && now - first.at() >= minAgeNanos; first = samples.peek()) {
            old = first.revision();
            samples.remove();
        }
        return old;
    }
}
