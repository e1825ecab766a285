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
import org.jspecify.annotations.Nullable;

/**
 * The timeline that the archiver writes, and the one place that says whether it is complete. The archiver vouches only for its own
 * uploads: a base, and the segments after it without a gap. Thread-safe.
 */
final class Session {
    /** Replaying more log than this, and than the base has, takes longer than a new base is worth. */
    private static final long LOG_BYTES_PER_BASE = 1L << 30;

    /** More make a base due. They take memory, and are listed each minute. */
    private static final int SEGMENTS_PER_BASE = 20_000;

    /** While nothing can be uploaded, the oldest are dropped. */
    private static final int MAX_CAUGHT_UP = 1024;

    /** A target that keeps losing objects needs the alert, not a base each minute. */
    private static final int REPAIRS_PER_HOUR = 3;

    private static final Duration CONFIRMED_WITHIN = Duration.ofSeconds(10);

    /** While the cluster was quiet for so long, a copy of it may have joined the timeline. */
    private static final Duration QUIET = Duration.ofSeconds(15);

    /** @param isReadable false if the archiver may only write */
    record Base(Upload upload, long savedAt, boolean isReadable) {
        long index() {
            return upload.name().after();
        }
    }

    private final TimelineId id;
    private final Clocks clocks;
    private final History history = new History();
    private final String writer = ObjectName.newWriter();

    /** Null unless the segments continue it. */
    private @Nullable Base base;

    /** They have each entry after {@link #first} and up to {@link #stored}. */
    private final Deque<Upload> segments = new ArrayDeque<>();

    /** The last entry that is uploaded, or else the one after which the session has begun. */
    private Stamp tail = new Stamp(0, 0, 0);

    private long first;
    private long stored;
    private long logBytes;

    /** For entries that may not be stored yet: the last moment at which each was the cluster's last. */
    private final NavigableMap<Long, Long> caughtUp = new TreeMap<>();

    private final Map<ObjectName, Long> losses = new HashMap<>();

    /** Until an inspection passes. */
    private boolean isDoubted;

    private long uploadedAt;
    private @Nullable Long completeAt;
    private long inspectedAt;
    private boolean hasBaseFailed;

    Session(TimelineId id, Clocks clocks) {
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

    /** The name with this session as its writer. */
    ObjectName signed(ObjectName name) {
        return name.marked(name.fingerprint() + writer);
    }

    /** Parses a listing of the timeline, and compares it with the cluster's history. */
    Bucket.Listing listing(ObjectName.Receiver receiver) {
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

    /** The log is taken after this entry, at the start or after a gap. */
    synchronized void beginAfter(Stamp position) {
        tail = position;
        history.skipTo(position);
        skipTo(position.index());
    }

    History history() {
        return history;
    }

    /** Whether a quorum has just had the timeline's history. */
    boolean isCurrent() {
        return history.isConfirmedSince(clocks.nanoTime() - CONFIRMED_WITHIN.toNanos());
    }

    /** Each write acknowledged before this moment is in an entry up to the index. */
    synchronized void caughtUp(long index, long nanoTime) {
        caughtUp.put(index, nanoTime);
        if (caughtUp.size() > MAX_CAUGHT_UP) {
            caughtUp.pollFirstEntry();
        }
    }

    /** The log up to this index does not count any more, and neither does an earlier base. */
    synchronized void skipTo(long index) {
        first = Math.max(first, index);
        stored = Math.max(stored, index);
        while (!segments.isEmpty() && segments.element().name().end().index() <= first) {
            logBytes -= segments.remove().bytes();
        }
        base = base != null && base.index() >= first ? base : null;
    }

    synchronized void uploaded(Upload segment) {
        if (clocks.hasPassed(QUIET, uploadedAt)) {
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
        return isDoubted || clocks.hasPassed(Inspector.EVERY, inspectedAt);
    }

    synchronized void inspected() {
        inspectedAt = clocks.nanoTime();
        isDoubted = false;
    }

    synchronized boolean isLost(ObjectName name) {
        return losses.containsKey(name);
    }

    /** Forgets the losses that neither limit repairs nor concern one of these listed bases. */
    synchronized void forgetLossesBut(Set<ObjectName> bases) {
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
     * Each write acknowledged before so long ago can be restored. Null if that is not known of any time. It also grows while bases or
     * inspections fail, so that the alert fires.
     */
    synchronized @Nullable Duration age() {
        Map.Entry<Long, Long> newest = caughtUp.floorEntry(stored);
        if (base == null || history.isForked()) {
            completeAt = null;
        } else if (newest != null
                && !hasBaseFailed
                && !isDoubted
                && !clocks.hasPassed(Inspector.EVERY.multipliedBy(2), inspectedAt)) {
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
