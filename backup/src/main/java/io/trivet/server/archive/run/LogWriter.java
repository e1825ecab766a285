package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a gapless log into segments. After a failure it rewinds to the end of its last finished segment. Not
 * thread-safe.
 */
final class LogWriter {
    private final TimelineSession session;
    private final Spool spool;
    private final WorkDirectory work;
    private final ArchiverPolicy policy;
    private final Clocks clocks;

    /** The last entry that was added. */
    private Stamp position;

    /** Only Raft's internal entries lie between the position and this index. Their compaction leaves no gap. */
    private long scanned;

    private @Nullable OpenSegment open;
    private long finishedAt;

    LogWriter(
            TimelineSession session,
            Stamp position,
            Spool spool,
            WorkDirectory work,
            ArchiverPolicy policy,
            Clocks clocks) {
        this.session = session;
        this.position = position;
        this.scanned = position.index();
        this.spool = spool;
        this.work = work;
        this.policy = policy;
        this.clocks = clocks;
        this.finishedAt = clocks.nanoTime() - policy.interval().toNanos();
        session.beginAfter(position);
    }

    TimelineSession session() {
        return session;
    }

    Stamp position() {
        return position;
    }

    /** The index after which to request the next page. */
    long scanned() {
        return scanned;
    }

    /**
     * Adds a page that continues the log.
     *
     * @param completeUntil all writes acknowledged before this time are in the log up to the end of the page; null if that is not known
     */
    void add(LogPage page, @Nullable Instant completeUntil) throws IOException {
        List<Entry> entries = page.entries().stream()
                .map(entry -> new Entry(entry.index(), entry.term(), entry.writes()))
                .toList();
        Stamp last = position;
        for (Entry entry : entries) {
            last = stamp(entry);
            session.history().add(last);
        }
        Instant proposed = Instant.ofEpochMilli(last.wallMillis());
        Instant time = completeUntil != null && completeUntil.isAfter(proposed) ? completeUntil : proposed;
        Point end = new Point(last, page.revision(), page.isExact(), time);
        try {
            if (open == null && !entries.isEmpty()) {
                open = new OpenSegment(work.newFile(), position, end, policy);
            }
            if (open != null) {
                open.add(entries, end);
            }
        } catch (IOException e) {
            throw rewind(e);
        }
        position = last;
        scanned = Math.max(last.index(), page.last());
    }

    private static Stamp stamp(Entry entry) throws IOException {
        try {
            return Stamp.of(entry);
        } catch (NewerFormatException e) {
            throw new IOException(
                    "the entry at index " + entry.index() + " is of a later release; upgrade the archiver", e);
        }
    }

    /**
     * Finishes the open segment if it is full or the interval has passed. While an upload is pending, a segment grows
     * until it is full, so a long outage leaves few files.
     */
    void finishIfDue() throws IOException {
        if (open != null && (open.isFull() || (spool.isEmpty() && clocks.hasPassed(policy.interval(), finishedAt)))) {
            finish();
        }
    }

    /** Finishes the open segment, and passes it to the spool. */
    void finish() throws IOException {
        if (open == null) {
            return;
        }
        try {
            open.finish(session, spool);
        } catch (IOException e) {
            throw rewind(e);
        }
        open = null;
        finishedAt = clocks.nanoTime();
    }

    private IOException rewind(IOException failure) {
        if (open != null) {
            position = open.previous();
            scanned = position.index();
            open.discard();
            open = null;
        }
        return new IOException("cannot write to " + work + ": " + Disk.reason(failure), failure);
    }
}
