package io.trivet.server.service.watch;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.service.ListService;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.ListResult.Item;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the store for watches that do not keep up, a page at a time, each once its client has consumed the last one.
 * One page serves all watches that wait for changes from there on: after a node has failed, thousands move to another
 * and lag by the same amount. Thread-safe.
 */
final class StoreReads {
    private static final Logger LOG = LoggerFactory.getLogger(StoreReads.class);
    private static final int THREADS = 2;

    private static final int STATE_RECORDS = 1_000;

    private final StoreAccess access;
    private final Executor threads;

    /** The latest pages. They include what was read but not yet polled, unless a client is slow. */
    private final RecentChanges pages;

    private final RevisionViews views;
    private final RevisionSizes sizes;
    private final Resumptions resumptions;

    private final Set<Watch> waiting = new LinkedHashSet<>();
    private boolean reading;

    /** @param bytes the memory for pages */
    StoreReads(Scheduler scheduler, StoreAccess access, Store store, long bytes) {
        this.pages = new RecentChanges(bytes);
        this.access = access;
        this.threads = scheduler.pool("trivet-watch-reads", THREADS);
        this.views = new RevisionViews(access, store, threads);
        this.sizes = new RevisionSizes(views, threads);
        this.resumptions = new Resumptions(access, store, scheduler.pool("trivet-watch-scans", 1));
    }

    RevisionSizes sizes() {
        return sizes;
    }

    /** Frees the pages. A watch that still needs one reads it again. */
    void evictPages() {
        synchronized (pages) {
            pages.clear();
        }
    }

    /** Queues a watch to receive the changes from its position on. */
    void read(Watch watch) {
        synchronized (waiting) {
            waiting.add(watch);
            if (reading) {
                return;
            }
            reading = true;
        }
        threads.execute(this::readPage);
    }

    /** Reads one page from the position of the watch that has waited longest, for all watches that can use it. */
    private void readPage() {
        WatchIndex group = new WatchIndex();
        ChangePosition start = group(group);
        if (start != null) {
            try (RevisionViews.View view = views.open(start.revision())) {
                boolean continues = start.ordinal() > 0
                        && group.all().stream()
                                .allMatch(watch -> watch.hasPartOf(start.revision())
                                        || !watch.position().equals(start));
                ChangesRequest request = new ChangesRequest(
                        start.revision(),
                        start.ordinal(),
                        group::isWatched,
                        Watch.MAX_PENDING,
                        // Each part stays in memory until its client has read it.
                        continues ? FlowLimits.READ_BYTES : RecentChanges.MAX_SET_BYTES);
                ChangesResult result = view.changes(request);
                if (result instanceof ChangesResult.Page page) {
                    give(page, group, view);
                } else if (result instanceof ChangesResult.Compacted compacted) {
                    refuse(compacted.compactedRevision(), group.all());
                }
            } catch (RuntimeException | Error e) { // otherwise all reads for watches would stop
                FailureException failure = failure(e);
                take(group.all()).forEach(watch -> watch.fail(failure));
            }
        }
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                reading = false;
                return;
            }
        }
        threads.execute(this::readPage); // after the tasks that are already queued
    }

    private @Nullable ChangePosition group(WatchIndex group) {
        synchronized (waiting) {
            waiting.removeIf(Watch::isClosed);
            ChangePosition start =
                    waiting.isEmpty() ? null : waiting.iterator().next().position();
            for (Watch watch : waiting) {
                ChangePosition position = watch.position();
                if (position.equals(start) || (position.ordinal() == 0 && start != null && start.isBefore(position))) {
                    group.add(watch);
                }
            }
            return start;
        }
    }

    /**
     * Removes watches from the queue. This must precede their notification, as they may request the next page at once.
     */
    private Collection<Watch> take(Collection<Watch> served) {
        synchronized (waiting) {
            waiting.removeAll(served);
        }
        return served;
    }

    private void give(ChangesResult.Page page, WatchIndex group, RevisionViews.View view) {
        ChangePosition next = new ChangePosition(page.revision(), page.ordinal());
        Map<Watch, List<ChangeSet>> found = new HashMap<>();
        for (Watch watch : group.all()) {
            if (watch.position().isBefore(next)) {
                found.put(watch, new ArrayList<>());
            }
        }
        List<ChangeSet> all = new ArrayList<>();
        for (List<KeyChange> changes : ChangeSet.byRevision(page.changes())) {
            ChangeSet set = new ChangeSet(changes, changes.get(0).revision() == next.revision());
            all.add(set);
            for (Watch watch : group.find(changes)) {
                List<ChangeSet> sets = found.get(watch);
                if (sets != null && set.revision() >= watch.position().revision()) {
                    sets.add(set);
                }
            }
        }
        synchronized (pages) {
            pages.add(all);
        }
        take(found.keySet());
        if (next.ordinal() > 0) {
            found.keySet().stream()
                    .filter(watch -> watch.position().revision() == view.revision)
                    .forEach(watch -> watch.keep(view.share()));
        }
        found.forEach((watch, sets) -> watch.found(sets, next));
    }

    private void refuse(long compactedRevision, Collection<Watch> group) {
        Set<Watch> refused = group.stream()
                .filter(watch -> watch.position().revision() <= compactedRevision)
                .collect(Collectors.toSet());
        take(refused).forEach(watch -> resumeOrFail(watch, compactedRevision));
    }

    private void resumeOrFail(Watch watch, long compactedRevision) {
        WatchRequest.Resumption resumption = watch.resumption();
        if (resumption == null) {
            watch.compacted(compactedRevision);
            return;
        }
        resumptions.lastChange(resumption.range(), watch).whenComplete((last, failure) -> {
            if (failure == null) {
                resume(watch, last.from(watch.position().revision(), resumption.needsPrevious()));
            } else {
                watch.fail(failure(Threads.unwrap(failure)));
            }
        });
    }

    private void resume(Watch watch, ChangesResult proven) {
        if (proven instanceof ChangesResult.Page page) {
            List<ChangeSet> sets = page.changes().isEmpty() ? List.of() : List.of(new ChangeSet(page.changes(), false));
            synchronized (pages) {
                pages.add(sets);
            }
            watch.found(sets, new ChangePosition(page.revision(), page.ordinal()));
        } else if (proven instanceof ChangesResult.Compacted compacted) {
            watch.compacted(compacted.compactedRevision());
        }
    }

    /** Reads for a watch the first records that the ranges had at a revision. */
    void list(Watch watch, long revision, List<KeyRange> ranges) {
        threads.execute(() -> {
            try {
                listPage(watch, revision, new ArrayDeque<>(ranges));
            } catch (RuntimeException | Error e) {
                watch.fail(failure(e));
            }
        });
    }

    static FailureException failure(Throwable cause) {
        if (cause instanceof FailureException expected) {
            return expected;
        }
        LOG.error("cannot read the store for a watch", cause);
        return FailureException.unavailable(Cause.STOPPING, "this node could not read the changes; ask another");
    }

    private void listPage(Watch watch, long revision, Deque<KeyRange> ranges) {
        List<KeyChange> records = new ArrayList<>();
        int bytes = 0;
        for (int looks = 0; looks < STATE_RECORDS && !ranges.isEmpty(); looks++) {
            if (records.size() >= STATE_RECORDS || bytes >= FlowLimits.PART_BYTES) {
                break;
            }
            ListRequest request = new ListRequest(
                    ranges.remove(),
                    revision,
                    false,
                    Detail.RECORD,
                    Folding.NONE,
                    STATE_RECORDS - records.size(),
                    FlowLimits.PART_BYTES - bytes);
            ListResult.Page page = ListService.found(access.view(view -> view.list(request)));
            for (ListResult.Entry entry : page.entries()) {
                Item item = (Item) entry;
                KeyChange record = KeyChange.created(revision, records.size(), item.key(), item.record());
                records.add(record);
                bytes += record.bytes();
            }
            if (page.rest() != null) {
                ranges.addFirst(page.rest());
                break; // the page is full, or has taken a turn's work
            }
        }
        ChangeSet found = records.isEmpty() ? null : new ChangeSet(records, false);
        if (found != null) {
            synchronized (pages) {
                pages.add(List.of(found));
            }
        }
        watch.listed(found, List.copyOf(ranges));
    }
}
