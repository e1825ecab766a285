package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.Timeline.Range;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.replay.EntryChain.Link;
import io.trivet.server.archive.replay.UnusableObjectException.Kind;
import io.trivet.server.failure.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads every object of every range. It replays from each base to the next, where the two stores must be equal, and
 * from the last to the end. After an unusable object it keeps reading, and restarts the replay at the next base. Single
 * use, not thread-safe.
 */
public final class Verifier {
    private final ReplaySession session;
    private final Consumer<String> report;

    /** The failures for missing objects, by the index up to which each object is needed. */
    private final NavigableMap<Long, UnusableObjectException> missing = new TreeMap<>();

    private ExitCode exitCode = ExitCode.CONFIGURATION;
    private int problems;
    private int locked;
    private int compared;

    /** The replayed store. Null before the first usable base, and from a failure until the next one. */
    private @Nullable Replica replica;

    /** @param report receives each line of the result */
    public Verifier(ReplaySession session, Consumer<String> report) {
        this.session = session;
        this.report = report;
    }

    /**
     * @param wanted as for {@link Catalog#find}; null for all timelines
     * @throws ArchiveException at the end, unless all ranges and the end of each timeline can be restored. Names do not
     *     show which timelines are in use
     */
    public void run(@Nullable String wanted) throws ArchiveException {
        Catalog catalog = Catalog.read(session.archive().bucket(), name -> true);
        List<String> failures = new ArrayList<>();
        int ranges = 0;
        int gaps = 0;
        for (Timeline timeline :
                wanted == null ? catalog.timelines() : List.of(catalog.timeline(catalog.find(wanted)))) {
            boolean isOpen = timeline.bases().isEmpty();
            report.accept(
                    "timeline " + timeline.id() + (isOpen ? " has no base, so nothing of it can be restored" : ""));
            for (Range range : timeline.ranges()) {
                isOpen = !verify(catalog, range);
                ranges++;
                Gap gap = Gap.after(range, timeline);
                if (gap != null) {
                    gaps++;
                    isOpen = true;
                    report.accept("  gap: " + gap);
                }
            }
            catalog.successors(timeline.id()).forEach(next -> report.accept("  fork: a cluster has left for " + next));
            if (isOpen) {
                exitCode = problems == 0 ? ExitCode.BACKUP : exitCode;
                failures.add(
                        "the end of " + timeline.id()
                                + " cannot be restored; if it is in use, restart its archiver to get a new base, or else choose another with --timeline");
            }
        }
        if (problems > 0) {
            failures.add("the archive has " + count(problems, "problem")
                    + (failures.isEmpty() && locked == 0 ? ", but the replay reaches its latest point" : "")
                    + "; they are reported until they expire or are deleted");
        }
        if (locked > 0) {
            failures.add("no --identity has the key for " + count(locked, "object"));
        }
        if (!failures.isEmpty()) {
            throw new ArchiveException(exitCode, String.join("\n", failures));
        }
        report.accept("verified " + count(ranges, "range") + ", with " + count(gaps, "gap"));
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Returns false if a problem keeps the replay from reaching the end of the range. */
    private boolean verify(Catalog catalog, Range range) throws ArchiveException {
        int known = problems;
        int before = problems + locked;
        ObjectName first = range.bases().get(0);
        compared = 0;
        try (EntryChain chain = new EntryChain(
                session.archive(),
                catalog,
                first,
                range.end().index(),
                (name, failure) -> found(name.end().index(), failure))) {
            for (ObjectName base : range.bases()) {
                replay(chain, base.end());
                open(base);
            }
            replay(chain, range.end());
            reportMissing(first.timeline());
            report.accept("  " + (problems + locked == before ? "intact: " : "NOT intact: ") + Points.text(range) + ", "
                    + count(range.bases().size(), "base") + ", " + count(chain.segmentCount(), "segment") + ", "
                    + count(compared, "digest") + " compared");
            return replica != null || problems == known;
        } finally {
            discard();
        }
    }

    /** Replays the log up to a point. Without a replica, only reads it. */
    private void replay(EntryChain chain, Point end) throws ArchiveException {
        while (true) {
            try {
                Link link = chain.next(end.index());
                if (link == null) {
                    return;
                } else if (replica != null) {
                    replica.apply(link.segment(), link.entries());
                }
            } catch (UnusableObjectException e) {
                if (!(e.getCause()
                        instanceof UnusableObjectException)) { // the chain reports such causes when it passes them
                    found(end.index(), e);
                }
                discard();
                chain.skipTo(end.stamp());
            }
        }
    }

    /**
     * Opens a base and compares it with the replayed store. The replay continues from this base, unless it is unusable.
     */
    private void open(ObjectName base) throws ArchiveException {
        try {
            Replica opened = Replica.open(session.archive(), base, session.work(), session.progress());
            try (Replica replayed = replica) {
                replica = opened;
                opened.audit(session.progress());
                if (replayed != null) {
                    compared++;
                    if (!replayed.digest(session.progress()).equals(opened.digest(session.progress()))) {
                        throw new UnusableObjectException(
                                Kind.CONFLICT, base + " differs from the replay of the log up to it");
                    }
                }
            }
        } catch (UnusableObjectException e) {
            found(base.after() + 1, e); // a base is needed until a later one is the oldest
        }
    }

    private void discard() {
        if (replica != null) {
            replica.close();
        }
        replica = null;
    }

    private void found(long index, UnusableObjectException failure) {
        if (failure.kind() == Kind.MISSING) {
            missing.put(index, failure);
        } else if (failure.kind() != Kind.LOCKED) {
            problem(failure);
        } else if (locked++ == 0) {
            report.accept("  " + failure.text());
        }
    }

    private void problem(UnusableObjectException failure) {
        problems++;
        exitCode = exitCode == ExitCode.BACKUP ? exitCode : failure.exitCode();
        report.accept("  " + failure.text());
    }

    /**
     * Reports missing objects. Those before the base that is now the oldest are not a problem: retention has deleted
     * them in the meantime.
     */
    private void reportMissing(TimelineId timeline) throws ArchiveException {
        if (missing.isEmpty()) {
            return;
        }
        Timeline now = new Timeline(timeline);
        Archive.list(
                session.archive().bucket(),
                timeline.prefix() + "base/",
                ObjectName.listing((base, item) -> now.add(base, 0)));
        long oldest = now.bases().isEmpty() ? 0 : now.bases().get(0).after();
        if (missing.firstKey() <= oldest) {
            report.accept("  what is before " + Points.text(now.bases().get(0).end()) + " has expired meanwhile");
        }
        missing.tailMap(oldest, false).values().forEach(this::problem);
        missing.clear();
    }
}
