package io.trivet.server.raft.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates when log entries were committed, from samples of the commit index. Old samples are thinned out, so a few
 * hundred cover years. Not thread-safe.
 */
final class CommitTimes {
    /** Thinning leaves no gap that is longer than 1/PRECISION of its age. */
    private static final int PRECISION = 16;

    private record Sample(long at, long index) {}

    /** The samples, oldest first. */
    private final List<Sample> samples = new ArrayList<>();

    /** @param now by the monotonic clock, in nanoseconds */
    void add(long committed, long now) {
        samples.add(new Sample(now, committed));
        for (int i = samples.size() - 2; i > 0; i--) {
            long next = samples.get(i + 1).at();
            if (next - samples.get(i - 1).at() <= (now - next) / PRECISION) {
                samples.remove(i);
            }
        }
    }

    /**
     * How long before the last sample an entry was committed. Between two samples, entries count as evenly spread.
     *
     * @return zero if it is not committed yet; null if it was committed before the first sample
     */
    @Nullable Duration age(long index) {
        int last = samples.size() - 1;
        for (int i = last; i >= 0; i--) {
            Sample before = samples.get(i);
            if (before.index() < index) {
                if (i == last) {
                    return Duration.ZERO;
                }
                Sample after = samples.get(i + 1);
                double share = (double) (after.index() - index) / (after.index() - before.index());
                return Duration.ofNanos(
                        samples.get(last).at() - after.at() + Math.round(share * (after.at() - before.at())));
            }
        }
        return null;
    }

    void clear() {
        samples.clear();
    }
}
