package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ArchiveSegment;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.replay.EntryChain.Link;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Opens the newest usable base, and reads the log after it up to the end of a range. Not thread-safe. */
final class Replay implements AutoCloseable {
    /** Limits the warnings, because a second archiver with another key has thousands of objects. */
    private static final int MAX_NOTES = 10;

    private final ReplaySession session;
    private final long last;
    private final Replica replica;
    private final EntryChain chain;
    private final LongConsumer progress;
    private Point reached;
    private Point given;
    private long bytes;
    private int notes;

    private Replay(ReplaySession session, Catalog catalog, Range range, ObjectName base, Replica replica) {
        this.session = session;
        this.last = range.end().index();
        this.replica = replica;
        this.chain = new EntryChain(session.archive(), catalog, base, last, this::noteBypassed);
        this.progress = session.progress().begin("replayed");
        this.reached = base.end();
        this.given = reached;
    }

    /** @param bases oldest first, and at least one */
    static Replay open(ReplaySession session, Catalog catalog, Range range, List<ObjectName> bases)
            throws UnusableObjectException, ArchiveException {
        Map<ObjectName, UnusableObjectException> failures = new LinkedHashMap<>();
        for (int i = bases.size() - 1; i >= 0; i--) {
            try {
                Replica replica = openBase(session, catalog, bases.get(i));
                Replay replay = new Replay(session, catalog, range, bases.get(i), replica);
                failures.values()
                        .forEach(failure -> session.notes().accept(failure.text() + "; an older base is used"));
                failures.forEach(replay.chain::addUnusable);
                return replay;
            } catch (UnusableObjectException e) {
                failures.put(bases.get(i), e);
            }
        }
        throw UnusableObjectException.ofAll(failures.values());
    }

    static Replica openBase(ReplaySession session, Catalog catalog, ObjectName base)
            throws UnusableObjectException, ArchiveException {
        EntryChain.requireUndisputed(session.archive(), catalog, base);
        return Replica.open(session.archive(), base, session.work(), session.progress());
    }

    Replica replica() {
        return replica;
    }

    /** The point before the current link. It can be restored even if that link fails. */
    Point reached() {
        return reached;
    }

    /**
     * Returns the next link, as {@link EntryChain#next} does. The caller must apply a whole link before it requests another.
     */
    @Nullable Link next() throws UnusableObjectException, ArchiveException {
        reached = new Point(given.stamp(), replica.store().revision(), true, given.time());
        Link link = chain.next(last);
        if (link != null) {
            given = link.end();
            bytes += link.entries().stream().mapToLong(ArchiveSegment::size).sum();
            progress.accept(bytes);
        }
        return link;
    }

    private void noteBypassed(ObjectName name, UnusableObjectException failure) {
        if (!name.isBase() && failure.kind() != UnusableObjectException.Kind.LOCKED && notes++ < MAX_NOTES) {
            session.notes().accept(failure.text() + "; other segments have its entries");
        }
    }

    @Override
    public void close() {
        chain.close();
        replica.close();
    }
}
