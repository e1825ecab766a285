package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Segment;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.DamageException.Kind;
import io.trivet.server.archive.replay.Segments.Pending;
import io.trivet.statemachine.command.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A base and the log after it, up to the end of their range. It passes over an unusable object only if others have its entries. One thread. */
final class Replay implements AutoCloseable {
    /** The entries of a segment that come next. The caller applies them all before it asks for more. */
    record Link(ObjectName segment, List<Entry> entries) {}

    /** A second archiver with another key has thousands of objects. */
    private static final int MAX_NOTES = 10;

    private final Session session;
    private final TimelineId timeline;
    private final long last;
    private final Replica replica;
    private final Segments segments;
    private final Chain chain = new Chain();
    private final LongConsumer progress;

    /** Why segments that reach beyond the store could not be used, by the indexes of their ends. */
    private final NavigableMap<Long, DamageException> unusable = new TreeMap<>();

    private Point reached;
    private Point beforeLink;
    private long bytes;
    private int notes;

    private Replay(Session session, Catalog catalog, Range range, ObjectName base, Replica replica) {
        this.session = session;
        this.timeline = base.timeline();
        this.last = range.end().index();
        this.replica = replica;
        this.segments = new Segments(session.archive(), catalog.days(timeline), base.after(), last);
        this.progress = session.progress().begin("replayed");
        this.reached = base.end();
        this.beforeLink = reached;
    }

    /** @param bases of the range, oldest first, and at least one. It opens the newest that is usable */
    static Replay open(Session session, Catalog catalog, Range range, List<ObjectName> bases)
            throws DamageException, ArchiveException {
        List<DamageException> failures = new ArrayList<>();
        for (int i = bases.size() - 1; i >= 0; i--) {
            try {
                Replica replica = Replica.open(session.archive(), bases.get(i), session.work(), session.progress());
                failures.forEach(failure -> session.notes().accept(failure.text() + "; an older base is used"));
                return new Replay(session, catalog, range, bases.get(i), replica);
            } catch (DamageException e) {
                failures.add(e);
            }
        }
        throw DamageException.ofAll(failures);
    }

    Replica replica() {
        return replica;
    }

    /** The end of the last object that was applied. */
    Point reached() {
        return reached;
    }

    /** The last point that a failure leaves in no doubt. */
    Point lastBefore(DamageException failure) {
        return failure.kind() == Kind.CONFLICT ? beforeLink : reached;
    }

    /**
     * Null at the end of the range.
     *
     * @throws DamageException when no usable segment continues the log
     */
    @Nullable Link next() throws DamageException, ArchiveException {
        reached = new Point(reached.stamp(), replica.store().revision(), true, reached.time());
        for (Pending next = segments.next(); next != null; next = segments.next()) {
            if (next.name().after() > reached.index()) {
                throw stuck(next.name().after());
            }
            Link link = link(next);
            noteBypassed();
            if (link != null) {
                return link;
            }
        }
        if (reached.index() < last) {
            throw stuck(last);
        }
        return null;
    }

    /** Null if the segment is unusable, or has nothing new. */
    private @Nullable Link link(Pending pending) throws DamageException, ArchiveException {
        ObjectName name = pending.name();
        Segment segment;
        List<Entry> entries;
        try {
            segment = pending.await();
            entries = name.end().index() > reached.index() ? Chain.after(reached.stamp(), name, segment) : List.of();
        } catch (DamageException e) {
            unusable.putIfAbsent(name.end().index(), e);
            return null;
        }
        chain.add(name, segment);
        if (entries.isEmpty()) {
            return null;
        }
        beforeLink = reached;
        reached = Points.notBefore(name.end(), Points.time(reached));
        bytes += entries.stream().mapToLong(Segment::size).sum();
        progress.accept(bytes);
        return new Link(name, entries);
    }

    private void noteBypassed() {
        Map<Long, DamageException> bypassed = unusable.headMap(reached.index(), true);
        for (DamageException damage : bypassed.values()) {
            if (notes++ < MAX_NOTES) {
                session.notes().accept(damage.text() + "; other segments have its entries");
            }
        }
        bypassed.clear();
    }

    private DamageException stuck(long resumes) {
        return unusable.isEmpty()
                ? Chain.missing(timeline, reached.index(), resumes)
                : DamageException.ofAll(List.copyOf(unusable.values()));
    }

    @Override
    public void close() {
        segments.close();
        replica.close();
    }
}
