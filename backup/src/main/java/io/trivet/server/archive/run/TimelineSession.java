package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.bucket.Bucket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.commons.io.function.IOBiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The timeline that the archiver writes, and the only place that decides whether it is complete. The archiver vouches
 * only for its own uploads: a base, and the segments after it without a gap. All loops share a session, so its mutable
 * state must be accessed only under its monitor; the {@link RecentEntryHashes} has its own.
 */
final class TimelineSession {
    /**
     * A new base is due when the log since the last one exceeds both this size and the base's. Replaying more would
     * take longer than a new base is worth.
     */
    private static final long LOG_BYTES_PER_BASE = 1L << 30;

    /** A new base is due above this number of segments. They take memory, and are listed each minute. */
    private static final int SEGMENTS_PER_BASE = 20_000;

    /** The maximum size of {@code caughtUp}. While nothing can be uploaded, its oldest entries are dropped. */
    private static final int MAX_CAUGHT_UP = 1024;

    /**
     * Limits the new bases after losses. A target that keeps losing objects should raise the alert, not get a base each
     * minute.
     */
    private static final int REPAIRS_PER_HOUR = 3;

    private static final Duration CONFIRMED_WITHIN = Duration.ofSeconds(10);

    /**
     * An upload after this much idle time triggers an inspection: a copy of the cluster may have joined the timeline
     * meanwhile.
     */
    private static final Duration IDLE_BEFORE_INSPECTION = Duration.ofSeconds(15);

    /** @param isReadable false if the archiver may only write */
    record Base(Upload upload, long savedAt, boolean isReadable) {
        long index() {
            return upload.name().after();
        }
    }

    private final TimelineId id;
    private final Clocks clocks;
    private final RecentEntryHashes history = new RecentEntryHashes();
    private final String writer = ObjectName.newWriter();

    /** The newest base. Null unless the segments continue it. */
    private @Nullable Base base;

    /** The uploaded segments, which contain every entry after {@link #first} and up to {@link #stored}. */
    private final Deque<Upload> segments = new ArrayDeque<>();

    /** The last uploaded entry, or else the entry after which the session began. */
    private Stamp tail = new Stamp(0, 0, 0);

    private long first;
    private long stored;
    private long logBytes;

    /**
     * Maps the index of an entry that may not be uploaded yet to the last moment at which it was the cluster's latest.
     */
    private final NavigableMap<Long, Long> caughtUp = new TreeMap<>();

    private final Map<ObjectName, Long> losses = new HashMap<>();

    /** Whether the archive is in doubt. Cleared when an inspection passes. */
    private boolean isDoubted;

    private long uploadedAt;
    private @Nullable Long completeAt;
    private long inspectedAt;
    private boolean hasBaseFailed;

    TimelineSession(TimelineId id, Clocks clocks) {
        this.id = id;
        this.clocks = clocks;
        this.uploadedAt = clocks.nanoTime();
    }

    TimelineId id() {
        return id;
    }

    String writer() {
        return writer;
    }

    /** Returns the name with this session as its writer. */
    ObjectName withWriter(ObjectName name) {
        return name.withRandomPrefix(name.fingerprint() + writer);
    }

    /** Returns a callback that parses a listing of the timeline, and compares it with the cluster's history. */
    Bucket.Listing listing(IOBiConsumer<ObjectName, Bucket.Item> receiver) {
        return ObjectName.listing(
                (name, item) -> {
                    history.listed(name.end().stamp(), clocks.nanoTime());
                    receiver.accept(name, item);
                },
                fork -> history.forked());
    }

    synchronized Stamp tail() {
        return tail;
    }

    /** Notes that the log is archived after this entry, at the start or after a gap. */
    synchronized void beginAfter(Stamp position) {
        tail = position;
        history.skipTo(position);
        skipTo(position.index());
    }

    RecentEntryHashes history() {
        return history;
    }

    /** Whether a quorum has recently confirmed the timeline's history. */
    boolean isCurrent() {
        return history.isConfirmedSince(clocks.nanoTime() - CONFIRMED_WITHIN.toNanos());
    }

    /** Notes that every write acknowledged before this moment is in an entry up to the index. */
    synchronized void caughtUp(long index, long nanoTime) {
        caughtUp.put(index, nanoTime);
        if (caughtUp.size() > MAX_CAUGHT_UP) {
            caughtUp.pollFirstEntry();
        }
    }

    /** Stops tracking the log up to this index, and any earlier base. */
    synchronized void skipTo(long index) {
        first = Math.max(first, index);
        stored = Math.max(stored, index);
        while (!segments.isEmpty() && segments.element().name().end().index() <= first) {
            logBytes -= segments.remove().bytes();
        }
        base = base != null && base.index() >= first ? base : null;
    }

    synchronized void uploaded(Upload segment) {
        if (clocks.hasPassed(IDLE_BEFORE_INSPECTION, uploadedAt)) {
            doubt();
        }
        uploadedAt = clocks.nanoTime();
        segments.add(segment);
        tail = segment.name().end().stamp();
        logBytes += segment.bytes();
        stored = Math.max(stored, segment.name().end().index());
        skipTo(
                segments.size() > 2 * SEGMENTS_PER_BASE
                        ? segments.element().name().end().index()
                        : first);
    }

    synchronized void uploaded(Base newest) {
        inspectedAt = base == null ? clocks.nanoTime() : inspectedAt;
        base = newest;
        hasBaseFailed = false;
        skipTo(newest.index());
    }

    synchronized void baseFailed() {
        hasBaseFailed = true;
    }

    synchronized boolean hasStored(long index) {
        return stored >= index;
    }

    synchronized @Nullable Base base() {
        return base;
    }

    synchronized List<Upload> segments() {
        return List.copyOf(segments);
    }

    synchronized void doubt() {
        isDoubted = true;
    }

    synchronized boolean needsInspection() {
        return isDoubted || clocks.hasPassed(BucketCheckTask.EVERY, inspectedAt);
    }

    synchronized void inspected() {
        inspectedAt = clocks.nanoTime();
        isDoubted = false;
    }

    synchronized boolean isLost(ObjectName name) {
        return losses.containsKey(name);
    }

    /** Drops the losses that no longer count toward the repair limit, unless they concern one of these listed bases. */
    synchronized void pruneLosses(Set<ObjectName> bases) {
        losses.entrySet()
                .removeIf(loss ->
                        clocks.hasPassed(Duration.ofHours(1), loss.getValue()) && !bases.contains(loss.getKey()));
    }

    synchronized boolean mayRepair() {
        return losses.values().stream()
                        .filter(loss -> !clocks.hasPassed(Duration.ofHours(1), loss))
                        .count()
                <= REPAIRS_PER_HOUR;
    }

    synchronized void lost(Upload upload) {
        base = base != null && base.upload().equals(upload) ? null : base;
        skipTo(upload.name().end().index());
        losses.put(upload.name(), clocks.nanoTime());
    }

    /**
     * The archive's age: every write that was acknowledged longer ago than this can be restored. Null if no such time
     * is known. It also grows while bases or inspections fail, so that the alert fires.
     */
    synchronized @Nullable Duration age() {
        Map.Entry<Long, Long> newest = caughtUp.floorEntry(stored);
        if (base == null || history.isForked()) {
            completeAt = null;
        } else if (newest != null
                && !hasBaseFailed
                && !isDoubted
                && !clocks.hasPassed(BucketCheckTask.EVERY.multipliedBy(2), inspectedAt)) {
            completeAt = newest.getValue();
            caughtUp.headMap(newest.getKey(), true).clear();
        }
        return completeAt == null ? null : clocks.since(completeAt);
    }

    synchronized boolean needsBase(Duration every) {
        if (base == null) {
            return mayRepair();
        }
        return hasBaseFailed
                || (!segments.isEmpty() && clocks.hasPassed(every, base.savedAt()))
                || segments.size() > SEGMENTS_PER_BASE
                || logBytes > Math.max(LOG_BYTES_PER_BASE, base.upload().bytes());
    }
}
