package io.trivet.server.archive.replay;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Segment;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.DamageException.Kind;
import io.trivet.statemachine.command.Entry;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Proves that segments are one history. They must come in the order of {@link Segments}. One thread. */
final class Chain {
    /** The one that reaches furthest. No later one begins earlier, so it has every entry that a later one repeats. */
    private record Furthest(ObjectName name, Segment segment) {}

    private @Nullable Furthest furthest;

    /** Requires a segment to agree with those before it, where they overlap. */
    void add(ObjectName name, Segment segment) throws DamageException {
        Furthest known = furthest;
        if (known != null) {
            long last = Math.min(name.end().index(), known.name().end().index());
            if (!between(segment.entries(), name.after(), last)
                    .equals(between(known.segment().entries(), name.after(), last))) {
                throw new DamageException(
                        Kind.CONFLICT, known.name() + " and " + name + " have different entries at the same index");
            }
        }
        if (known == null || name.end().index() > known.name().end().index()) {
            furthest = new Furthest(name, segment);
        }
    }

    /** The entries of a segment that follow a stamp. The segment must end after the stamp's index. */
    static List<Entry> after(Stamp reached, ObjectName name, Segment segment) throws DamageException {
        List<Entry> same = between(segment.entries(), reached.index() - 1, reached.index());
        Stamp link = same.isEmpty() ? segment.previous() : Stamp.of(same.get(0));
        if (!link.equals(reached)) {
            throw new DamageException(
                    Kind.CORRUPT,
                    name + " is of another history: it does not continue entry " + reached.index() + " of term "
                            + reached.term());
        }
        return between(segment.entries(), reached.index(), Long.MAX_VALUE);
    }

    /** Those after one index and up to another. */
    static List<Entry> between(List<Entry> entries, long after, long last) {
        int from = countUpTo(entries, after);
        return entries.subList(from, Math.max(from, countUpTo(entries, last)));
    }

    private static int countUpTo(List<Entry> entries, long index) {
        int found = Collections.binarySearch(
                entries, new Entry(index, 0, ByteBuffer.allocate(0)), Comparator.comparingLong(Entry::index));
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** No segment has the entries after one index and up to another. */
    static DamageException missing(TimelineId timeline, long after, long last) {
        return new DamageException(
                Kind.MISSING,
                "the segments of " + timeline + " after index " + after + " and up to " + last + " are missing");
    }
}
