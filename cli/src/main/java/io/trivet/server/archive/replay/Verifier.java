package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Segment;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.DamageException.Kind;
import io.trivet.server.archive.replay.Segments.Pending;
import io.trivet.server.failure.ExitCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads every object of every range. It replays from each base to the next, where the two stores must be equal, and from the last to the
 * end. After an unusable object it reads on, and replays again from the next base. One thread, once.
 */
public final class Verifier {
    private final Session session;
    private final Consumer<String> report;
    private int problems;
    private int locked;
    private int gaps;

    /** @param report receives each line of the result */
    public Verifier(Session session, Consumer<String> report) {
        this.session = session;
        this.report = report;
    }

    /**
     * @param wanted as for {@link Catalog#timelines(String)}
     * @throws ArchiveException at the end, unless all ranges can be restored, and the end of the newest timeline
     */
    public void run(@Nullable String wanted) throws ArchiveException {
        Catalog catalog = Catalog.read(session.archive().bucket());
        int ranges = 0;
        List<Timeline> timelines = catalog.timelines(wanted);
        for (Timeline timeline : timelines) {
            report.accept("timeline " + timeline.id()
                    + (timeline.bases().isEmpty() ? " has no base, so nothing of it can be restored" : ""));
            for (Range range : timeline.ranges()) {
                try (Walk walk = new Walk(timeline.id(), range)) {
                    walk.run(catalog);
                }
                ranges++;
                Gap gap = Gap.after(range, timeline);
                if (gap != null) {
                    gaps++;
                    report.accept("  gap: " + gap);
                }
            }
        }
        Timeline newest = timelines.get(timelines.size() - 1);
        if (problems > 0) {
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    "the archive has " + count(problems, "problem") + (locked > 0 ? ", and " + lockedText() : ""));
        } else if (locked > 0) {
            throw new ArchiveException(ExitCode.CONFIGURATION, lockedText());
        } else if (newest.ranges().stream().allMatch(range -> Gap.after(range, newest) != null)) {
            throw new ArchiveException(
                    ExitCode.BACKUP,
                    "the end of " + newest.id()
                            + " cannot be restored until there is a new base; check that archive run works");
        }
        report.accept("verified " + count(ranges, "range") + ", with " + count(gaps, "gap"));
    }

    private String lockedText() {
        return "no --identity has the key for " + count(locked, "object");
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Through one range. */
    private final class Walk implements AutoCloseable {
        private final TimelineId timeline;
        private final Range range;
        private final Deque<ObjectName> bases;
        private final Chain chain = new Chain();

        /** What is missing, by the index up to which it has entries. */
        private final NavigableMap<Long, DamageException> missing = new TreeMap<>();

        /** Null while no base has led here. */
        private @Nullable Replica replica;

        /** Up to which index the listed segments reach. */
        private long listed;

        private long segments;
        private int compared;

        Walk(TimelineId timeline, Range range) {
            this.timeline = timeline;
            this.range = range;
            this.bases = new ArrayDeque<>(range.bases());
            this.listed = range.start().index();
        }

        void run(Catalog catalog) throws ArchiveException {
            int before = problems + locked;
            try (Segments all = new Segments(
                    session.archive(),
                    catalog.days(timeline),
                    listed,
                    range.end().index())) {
                for (Pending next = all.next(); next != null; next = all.next()) {
                    requireListed(next.name().after());
                    listed = Math.max(listed, next.name().end().index());
                    segments++;
                    read(next);
                }
            }
            requireListed(range.end().index());
            openBasesUpTo(Long.MAX_VALUE);
            reportMissing();
            report.accept("  " + (problems + locked == before ? "intact: " : "NOT intact: ") + Points.text(range) + ", "
                    + count(range.bases().size(), "base") + ", " + count(segments, "segment") + ", "
                    + count(compared, "digest") + " compared");
        }

        private void requireListed(long index) {
            if (index > listed) {
                missing.put(index, Chain.missing(timeline, listed, index));
            }
        }

        private void read(Pending pending) throws ArchiveException {
            ObjectName name = pending.name();
            openBasesUpTo(name.after());
            try {
                Segment segment = pending.await();
                chain.add(name, segment);
                while (!bases.isEmpty() && bases.element().after() <= name.end().index()) {
                    replay(name, segment, bases.element().after());
                    open(bases.remove());
                }
                replay(name, segment, name.end().index());
            } catch (DamageException e) {
                found(name, e);
            }
        }

        /** Applies a segment's entries up to an index, if the replica has come as far as the segment. */
        private void replay(ObjectName name, Segment segment, long last) throws ArchiveException {
            Replica current = replica;
            if (current == null
                    || current.stamp().index() < name.after()
                    || current.stamp().index() >= last) {
                return;
            }
            try {
                current.apply(name, Chain.between(Chain.after(current.stamp(), name, segment), 0, last));
                if (current.stamp().index() != last) {
                    throw new DamageException(
                            Kind.CONFLICT, name + " lacks entry " + last + ", with which a base ends");
                }
            } catch (DamageException e) {
                found(name, e);
                if (e.kind() == Kind.CONFLICT) {
                    close();
                }
            }
        }

        private void openBasesUpTo(long index) throws ArchiveException {
            while (!bases.isEmpty() && bases.element().after() <= index) {
                open(bases.remove());
            }
        }

        /** The replay goes on from this base, unless it is unusable. */
        private void open(ObjectName base) throws ArchiveException {
            Replica opened = null;
            try {
                opened = Replica.open(session.archive(), base, session.work(), session.progress());
                opened.audit(session.progress());
                Replica replayed = replica;
                if (replayed != null && replayed.stamp().index() == base.after()) {
                    compared++;
                    if (!replayed.digest(session.progress()).equals(opened.digest(session.progress()))) {
                        found(
                                base,
                                new DamageException(
                                        Kind.CONFLICT, base + " differs from the replay of the log up to it"));
                    }
                }
                replica = opened;
                opened = replayed;
            } catch (DamageException e) {
                found(base, e);
            } finally {
                if (opened != null) {
                    opened.close();
                }
            }
        }

        private void found(ObjectName name, DamageException damage) {
            if (damage.kind() == Kind.MISSING) {
                // A base is needed until a later one is the oldest.
                missing.put(name.end().index() + (name.isBase() ? 1 : 0), damage);
            } else if (damage.kind() != Kind.LOCKED) {
                problem(damage);
            } else if (locked++ == 0) {
                report.accept("  " + damage.text());
            }
        }

        private void problem(DamageException damage) {
            problems++;
            report.accept("  " + damage.text());
        }

        /** What lies before the base that is the oldest now, retention has deleted meanwhile. */
        private void reportMissing() throws ArchiveException {
            if (missing.isEmpty()) {
                return;
            }
            Timeline now = new Timeline(timeline);
            Archive.list(session.archive().bucket(), timeline.prefix() + "base/", item -> {
                String text = item.name();
                long bytes = item.bytes();
                ObjectName base = ObjectName.parse(text);
                if (base != null) {
                    now.add(base, bytes);
                }
            });
            long oldest = now.bases().isEmpty() ? 0 : now.bases().get(0).after();
            if (missing.firstKey() <= oldest) {
                report.accept(
                        "  what is before " + Points.text(now.bases().get(0).end()) + " has expired meanwhile");
            }
            missing.tailMap(oldest, false).values().forEach(this::problem);
        }

        @Override
        public void close() {
            if (replica != null) {
                replica.close();
                replica = null;
            }
        }
    }
}
