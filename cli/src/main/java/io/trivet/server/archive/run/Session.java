package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the archiver knows of the timeline that it writes, by the objects that it {@linkplain Policy#owns owns}. Thread-safe. */
final class Session {
    /** Replaying more log than this, and than the base has, takes longer than a new base is worth. */
    private static final long LOG_BYTES_PER_BASE = 1L << 30;

    /** While nothing can be uploaded, the oldest are dropped. */
    private static final int MAX_CAUGHT_UP = 1024;

    private final TimelineId id;
    private final Clocks clocks;
    private Timeline timeline;

    /** Each entry that the follower has taken up to this index is uploaded. */
    private long stored;

    /** For entries that may not be restorable yet: the last moment at which each was the cluster's last. */
    private final NavigableMap<Long, Long> caughtUp = new TreeMap<>();

    private @Nullable Long completeAt;
    private @Nullable Long baseAt;
    private long confirmedAt;

    /** The uploads since a listing began, which it may miss. Null between listings. */
    private @Nullable Map<ObjectName, Long> unlisted;

    Session(Timeline timeline, long position, Clocks clocks) {
        this.id = timeline.id();
        this.timeline = timeline;
        this.stored = position;
        this.clocks = clocks;
        this.confirmedAt = clocks.nanoTime();
    }

    TimelineId id() {
        return id;
    }

    /** A quorum had the timeline's history at this moment. */
    synchronized void confirmed(long nanoTime) {
        confirmedAt = nanoTime;
    }

    synchronized boolean isConfirmedSince(long nanoTime) {
        return confirmedAt - nanoTime >= 0;
    }

    /** Each write acknowledged before this moment is in an entry up to the index. */
    synchronized void caughtUp(long index, long nanoTime) {
        caughtUp.put(index, nanoTime);
        if (caughtUp.size() > MAX_CAUGHT_UP) {
            caughtUp.pollFirstEntry();
        }
    }

    /** The log up to this index is not going to be uploaded. */
    synchronized void skipTo(long index) {
        stored = Math.max(stored, index);
    }

    synchronized void uploaded(ObjectName name, long bytes) {
        timeline.add(name, bytes);
        stored = Math.max(stored, name.end().index());
        if (name.isBase()) {
            baseAt = clocks.nanoTime();
        }
        if (unlisted != null) {
            unlisted.put(name, bytes);
        }
    }

    synchronized boolean hasStored(long index) {
        return stored >= index;
    }

    /** Each write acknowledged before so long ago can be restored. Null until that first holds. */
    synchronized @Nullable Duration age() {
        for (Map.Entry<Long, Long> entry : caughtUp.descendingMap().entrySet()) {
            if (entry.getKey() <= stored && timeline.covers(entry.getKey())) {
                completeAt = entry.getValue();
                caughtUp.headMap(entry.getKey(), true).clear();
                break;
            }
        }
        return completeAt == null ? null : clocks.since(completeAt);
    }

    synchronized boolean needsBase(Duration every) {
        if (!timeline.covers(stored)) {
            return true;
        }
        List<ObjectName> bases = timeline.bases();
        Point newest = bases.get(bases.size() - 1).end();
        // A name has a node's time. If the clocks differ, a base looks old at once.
        boolean isOld = Duration.between(newest.time(), clocks.now()).abs().compareTo(every) >= 0
                && (baseAt == null || clocks.hasPassed(every, baseAt));
        boolean isFar = timeline.logBytesSinceBase() > Math.max(LOG_BYTES_PER_BASE, timeline.newestBaseBytes());
        return newest.index() < stored && (isOld || isFar);
    }

    /** The time of the furthest object; null without objects. */
    synchronized @Nullable Instant end() {
        Point end = timeline.end();
        return end == null ? null : end.time();
    }

    synchronized void beginListing() {
        unlisted = new HashMap<>();
    }

    /** Replaces what is known of the bucket, so that a base follows if objects have vanished. Null if the listing has failed. */
    synchronized void endListing(@Nullable Timeline listed) {
        if (listed != null && unlisted != null) {
            unlisted.forEach(listed::add);
            timeline = listed;
        }
        unlisted = null;
    }
}
