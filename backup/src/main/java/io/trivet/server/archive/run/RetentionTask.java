package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the current timeline each hour, and deletes what has expired in it, oldest first. Among the objects for its own
 * recipients, it must keep the newest base before the retention window, everything after that, and at least two bases.
 * The objects for other recipients expire together, once they end before that base. Not thread-safe.
 */
final class RetentionTask {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final int MIN_BASES = 2;

    /** A base with its two timestamps: the one in its name, and the bucket's. Either may be wrong. */
    private record Base(ObjectName name, Instant earlier, Instant later) {}

    private final Supplier<@Nullable TimelineSession> current;
    private final Bucket bucket;
    private final ArchiverPolicy policy;
    private final Clocks clocks;
    private @Nullable Base seen;
    private long seenAt;
    private @Nullable TimelineId cleaned;

    RetentionTask(Supplier<@Nullable TimelineSession> current, Bucket bucket, ArchiverPolicy policy, Clocks clocks) {
        this.current = current;
        this.bucket = bucket;
        this.policy = policy;
        this.clocks = clocks;
    }

    Duration step() throws IOException {
        TimelineSession session = current.get();
        if (session == null) {
            return IDLE;
        }
        Duration keep = policy.keep();
        if (keep == null) {
            session.pruneLosses(Set.of());
        } else {
            expire(session, keep);
        }
        deleteAbandoned(session.id());
        return Collections.min(List.of(policy.baseEvery(), HOUR));
    }

    /**
     * Deletes interrupted uploads. A timeline that is kept for ever is scanned in full only once. After that, uploads
     * can only be bases, or segments of the last days.
     */
    private void deleteAbandoned(TimelineId timeline) {
        try {
            if (policy.keep() != null || !timeline.equals(cleaned)) {
                bucket.deleteAbandoned(timeline.prefix());
                cleaned = timeline;
            } else {
                bucket.deleteAbandoned(timeline.prefix() + "base/");
                bucket.deleteAbandoned(ObjectName.day(timeline, clocks.now().minus(Duration.ofDays(1))));
            }
        } catch (IOException e) {
            LOG.warn("cannot delete interrupted uploads: {}", Loop.reason(e));
        }
    }

    private void expire(TimelineSession session, Duration keep) throws IOException {
        String prefix = session.id().prefix();
        List<Base> bases = new ArrayList<>();
        Map<String, Long> ends = new HashMap<>();
        AtomicLong firstSegmentEnd = new AtomicLong(Long.MAX_VALUE);
        bucket.list(prefix, session.listing((name, item) -> {
            ends.merge(name.fingerprint(), name.end().index(), Math::max);
            if (name.isBase() && policy.owns(name)) {
                List<Instant> times = List.of(name.end().time(), item.modified());
                bases.add(new Base(name, Collections.min(times), Collections.max(times)));
            } else if (policy.owns(name)) {
                firstSegmentEnd.accumulateAndGet(name.end().index(), Math::min);
            }
        }));
        bases.sort(Comparator.comparingLong(base -> base.name().after()));
        session.pruneLosses(bases.stream().map(Base::name).collect(Collectors.toSet()));
        int oldest = session.history().isForked() ? -1 : oldestKept(session, bases, keep);
        if (oldest >= 0) {
            long index = bases.get(oldest).name().after();
            List<ObjectName> expired =
                    bases.subList(0, oldest).stream().map(Base::name).toList();
            ends.values().removeIf(end -> end >= index);
            if (!expired.isEmpty() || !ends.isEmpty() || firstSegmentEnd.get() <= index) {
                delete(
                        prefix,
                        name -> (ends.containsKey(name.fingerprint())
                                        && name.end().index() < index)
                                || (name.isBase()
                                        ? expired.contains(name)
                                        : policy.owns(name) && name.end().index() <= index));
            }
        }
    }

    /**
     * The list index of the oldest base to keep, or -1 if nothing may expire. That base must be before the window by
     * both its timestamps. The window ends at the newest base, but at most two base intervals after the one before it,
     * and then advances by the monotonic clock. So a single base taken under wrong clocks cannot expire much.
     */
    private int oldestKept(TimelineSession session, List<Base> bases, Duration keep) {
        int last = bases.size() - MIN_BASES;
        if (last < 0) {
            return -1;
        }
        Instant now = clocks.now();
        Instant expected = bases.get(last).earlier().plus(policy.baseEvery().multipliedBy(2));
        Base newest = bases.get(last + 1);
        if (!newest.equals(seen)) {
            seen = newest;
            seenAt = clocks.nanoTime();
        }
        Instant end = Collections.min(List.of(newest.earlier(), expected)).plus(clocks.since(seenAt));
        Instant start = Collections.min(List.of(now, end)).minus(keep);
        int oldest = -1;
        for (int i = 0; i <= last; i++) {
            Base base = bases.get(i);
            if (!base.later().isAfter(start) && !session.isLost(base.name())) {
                oldest = i;
            } else if (base.earlier().isAfter(start) && !base.earlier().isAfter(now)) {
                break;
            }
        }
        return oldest;
    }

    /**
     * Deletes the expired objects. Stops at the first failure, so that no gap opens. A write-once bucket refuses each
     * time.
     */
    private void delete(String prefix, Predicate<ObjectName> hasExpired) {
        AtomicInteger deleted = new AtomicInteger();
        try {
            bucket.list(prefix, ObjectName.listing((name, item) -> {
                if (hasExpired.test(name)) {
                    bucket.delete(item.name());
                    deleted.incrementAndGet();
                }
            }));
        } catch (IOException e) {
            LOG.warn("cannot delete what has expired; use --keep forever for a write-once bucket: {}", Loop.reason(e));
        }
        if (deleted.get() > 0) {
            LOG.info("deleted {} expired objects", deleted);
        }
    }
}
