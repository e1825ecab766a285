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
import io.trivet.statemachine.ChangeListener;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ProposalCodec;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lists the changes to keys between two times, by replaying the log. Single use, not thread-safe. */
public final class ChangeLog {
    /** Receives the changes in their order. Must not throw. */
    public interface Output {
        /** @param time when the change was proposed, by the leader's clock */
        void changed(Instant time, KeyChange change);

        /** Flushes the changes received so far. Returns false to stop the listing. */
        boolean flush();
    }

    private final ReplaySession session;
    private final Instant from;
    private final Instant to;
    private final Output output;

    private TimeWindow window;
    private boolean hasBegun;
    private boolean isDone;
    private boolean hasNotedMigration;
    private int gaps;

    /**
     * Clocks jump, so the window is a contiguous range of the log. It begins with the first entry at or after
     * {@code from}, and ends with the last that is known to be at or before {@code to}. So a wrong clock makes the list
     * longer, not shorter.
     *
     * @param to null for the end of the archive
     */
    public ChangeLog(ReplaySession session, Instant from, @Nullable Instant to, Output output) {
        this.session = session;
        this.from = from;
        this.to = to == null ? Instant.MAX : to;
        this.window = new TimeWindow(from, this.to);
        this.output = output;
    }

    /**
     * @return the option that selects the timeline, with a leading space; empty if the archive has no other timeline
     * @throws ArchiveException also after the listing, if the window has a gap or crosses a fork
     */
    public String run(TimelineChoice choice) throws ArchiveException {
        ArchiveView view = ArchiveView.read(choice, shown -> {
            window = new TimeWindow(from, to);
            return Catalog.read(session.archive().bucket(), shown, (name, item) -> window.accept(name));
        });
        try {
            return list(view);
        } catch (ArchiveException e) {
            throw view.explained(e);
        }
    }

    private String list(ArchiveView view) throws ArchiveException {
        List<Timeline> timelines = view.timelines();
        List<Timeline> candidates = timelines.stream().filter(this::overlaps).toList();
        if (candidates.isEmpty()) {
            throw NearestPoints.outside(view, new ExtractionGoal.At(from), timelines)
                    .refusal(
                            "the archive has nothing from " + Points.text(from)
                                    + (to.equals(Instant.MAX) ? " on" : " to " + Points.text(to)),
                            null);
        }
        Timeline timeline = view.choose(candidates, "have changes in that time").get(0);
        view.warn(timeline, session);
        Point start = timeline.ranges().get(0).start();
        if (from.isBefore(Points.time(start)) && candidates.size() > 1) {
            noteGap("the timeline begins at " + Points.text(start)
                    + ", after a fork; list the changes before that with an earlier --to");
        } else if (from.isBefore(Points.time(start))) {
            session.notes().accept("the archive begins at " + Points.text(start) + ", and so do these changes");
        }
        for (Range range : timeline.ranges()) {
            if (!isDone
                    && (overlaps(range.start(), Points.end(range))
                            || spans(timeline.id(), range.start(), range.end()))) {
                read(view.catalog(), timeline.id(), range);
            }
            Gap gap = Gap.after(range, timeline);
            if (gap == null && !isDone && view.mayLackWrites(timeline, to)) {
                noteGap("the timeline has forked after "
                        + Points.text(Instant.ofEpochMilli(range.end().stamp().wallMillis())));
            } else if (gap == null
                    && !isDone
                    && !to.equals(Instant.MAX)
                    && to.isAfter(Points.time(Points.end(range)))) {
                session.notes()
                        .accept("the archive ends at " + Points.text(Points.end(range)) + ", and so do these changes");
            } else if (gap != null
                    && !isDone
                    && (overlaps(gap.from(), gap.to()) || spans(timeline.id(), gap.from(), gap.to()))
                    && continuesAfter(timeline.id(), gap.from())) {
                noteGap(gap.toString());
            }
        }
        if (gaps > 0) {
            throw new ArchiveException(
                    ExitCode.BACKUP, "the list is incomplete: it has " + (gaps == 1 ? "a gap" : gaps + " gaps"));
        }
        return view.option(timeline);
    }

    private boolean overlaps(Timeline timeline) {
        List<Range> ranges = timeline.ranges();
        if (ranges.isEmpty()) {
            return false;
        }
        Point start = ranges.get(0).start();
        return overlaps(start, Points.notBefore(Objects.requireNonNull(timeline.end()), Points.time(start)));
    }

    private boolean overlaps(Point start, Point end) {
        return !Points.time(start).isAfter(to) && !Points.time(end).isBefore(from);
    }

    /** Whether the window has entries between two points, whatever their times are. */
    private boolean spans(TimelineId timeline, Point start, Point end) {
        return window.lastAfter(timeline, start.index()) != null && window.firstUpTo(timeline, end.index()) != null;
    }

    private boolean continuesAfter(TimelineId timeline, Point point) {
        return to.isAfter(Points.time(point)) || window.lastAfter(timeline, point.index()) != null;
    }

    private void noteGap(String why) {
        gaps++;
        session.notes().accept("GAP, changes are missing here: " + why);
    }

    /** Replays a range. After an unusable object, continues at the next base. */
    private void read(Catalog catalog, TimelineId timeline, Range range) throws ArchiveException {
        List<ObjectName> earlier = range.bases().stream()
                .filter(base ->
                        Points.time(base.end()).isBefore(from) && window.firstUpTo(timeline, base.after()) == null)
                .toList();
        List<ObjectName> bases = earlier.isEmpty() ? range.bases().subList(0, 1) : earlier;
        while (!bases.isEmpty()) {
            long passed = bases.get(bases.size() - 1).after();
            try (Replay replay = Replay.open(session, catalog, range, bases)) {
                try {
                    follow(timeline, replay);
                    return;
                } catch (UnusableObjectException e) {
                    if (e.kind() != Kind.CONFLICT && !continuesAfter(timeline, replay.reached())) {
                        isDone = true;
                        return;
                    }
                    passed = Math.max(passed, replay.reached().index());
                    throw e;
                }
            } catch (UnusableObjectException e) {
                if (e.exitCode() != ExitCode.BACKUP) {
                    throw new ArchiveException(e.exitCode(), e.text(), e);
                }
                long last = passed;
                bases = range.bases().stream()
                        .filter(base -> base.after() > last && continuesAfter(timeline, base.end()))
                        .limit(1)
                        .toList();
                noteGap(e.text()
                        + (bases.isEmpty()
                                ? ""
                                : "; the list goes on at "
                                        + Points.text(bases.get(0).end())));
            }
        }
    }

    private void follow(TimelineId timeline, Replay replay) throws UnusableObjectException, ArchiveException {
        Listener listener = new Listener(replay.replica().store());
        replay.replica().store().listen(listener);
        while (!isDone) {
            Link link = replay.next();
            if (link == null) {
                return;
            }
            List<Entry> due = link.entries().stream()
                    .takeWhile(entry -> !time(entry).isAfter(to) || window.lastAfter(timeline, entry.index()) != null)
                    .toList();
            int early = hasBegun
                    ? 0
                    : (int) due.stream()
                            .takeWhile(entry -> time(entry).isBefore(from))
                            .count();
            replay.replica().apply(link.segment(), due.subList(0, early));
            hasBegun |= early < due.size();
            if (hasBegun) {
                replay.replica().apply(link.segment(), due.subList(early, due.size()), listener::capture);
            }
            isDone |= due.size() < link.entries().size();
        }
    }

    private static Instant time(Entry entry) {
        return Instant.ofEpochMilli(ProposalCodec.wallMillis(entry.data()));
    }

    /** Receives the changes as they are applied, so that a later compaction cannot remove them. */
    private final class Listener implements ChangeListener {
        private static final long PAGE_BYTES = 1 << 20;

        private final Store store;
        private List<Entry> batch = List.of();

        /** The position in the batch of the entry that made the last change, and the revision after that entry. */
        private int batchIndex;

        private long revision;

        Listener(Store store) {
            this.store = store;
        }

        void capture(List<Entry> entries, Runnable apply) {
            if (!isDone) {
                batch = entries;
                batchIndex = -1;
                revision = -1;
                apply.run();
                batch = List.of();
                isDone = !output.flush();
            }
        }

        @Override
        public boolean wantsChanges() {
            return !batch.isEmpty();
        }

        @Override
        public void changed(List<KeyChange> changes) {
            for (KeyChange change : changes) {
                while (revision < change.revision()) {
                    revision = store.revisionUpTo(batch.get(++batchIndex).index());
                }
                output.changed(time(batch.get(batchIndex)), change);
            }
        }

        @Override
        public void changedMany(long at) {
            ChangesResult.Page page = new ChangesResult.Page(List.of(), at, 0);
            while (page.revision() == at) {
                ChangesRequest next = new ChangesRequest(at, page.ordinal(), key -> true, 1, PAGE_BYTES);
                page = (ChangesResult.Page) store.view(view -> view.changes(next));
                changed(page.changes());
            }
        }

        @Override
        public void replaced() {}

        @Override
        public void rewritten(long at) {
            if (wantsChanges() && !hasNotedMigration) {
                hasNotedMigration = true;
                session.notes()
                        .accept("migrate has copied or removed keys at revision " + at + "; those are not listed");
            }
        }
    }
}
