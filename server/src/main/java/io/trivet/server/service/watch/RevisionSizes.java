package io.trivet.server.service.watch;

import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Measures the size of each watch's changes in a long revision, so that a message's length can be sent before its
 * content is read. One scan serves all watches that wait for the same revision. Thread-safe.
 */
final class RevisionSizes {

    private final RevisionViews views;
    private final Executor threads;

    /** The scans that have not begun, by revision. */
    private final Map<Long, Scan> waiting = new LinkedHashMap<>();

    private boolean isScanning;

    private record Sum(ToLongFunction<KeyChange> size, AtomicLong bytes, CompletableFuture<Long> result) {}

    private record Scan(long revision, WatchIndex watches, Map<Watch, Sum> sums) {}

    RevisionSizes(RevisionViews views, Executor threads) {
        this.views = views;
        this.threads = threads;
    }

    /** See {@link Watch#measure}. */
    synchronized CompletableFuture<Long> measure(Watch watch, long revision, ToLongFunction<KeyChange> size) {
        Sum sum = new Sum(size, new AtomicLong(), new CompletableFuture<>());
        Scan scan = waiting.computeIfAbsent(revision, same -> new Scan(revision, new WatchIndex(), new HashMap<>()));
        scan.watches().add(watch);
        scan.sums().put(watch, sum);
        if (!isScanning) {
            beginNext();
        }
        return sum.result();
    }

    private synchronized void beginNext() {
        isScanning = !waiting.isEmpty();
        if (isScanning) {
            Scan next = waiting.values().iterator().next();
            waiting.remove(next.revision());
            threads.execute(() -> step(next, 0));
        }
    }

    private void step(Scan scan, int ordinal) {
        try {
            ChangesResult.Page page = read(scan, ordinal);
            add(
                    scan,
                    page.changes().stream()
                            .filter(change -> change.revision() == scan.revision())
                            .toList());
            if (page.revision() == scan.revision()) {
                threads.execute(() -> step(scan, page.ordinal()));
                return;
            }
            scan.sums()
                    .values()
                    .forEach(sum -> sum.result().complete(sum.bytes().get()));
        } catch (RuntimeException | Error e) {
            FailureException failure = StoreReads.failure(e);
            scan.watches().all().forEach(watch -> watch.fail(failure));
        }
        beginNext();
    }

    private ChangesResult.Page read(Scan scan, int ordinal) {
        ChangesRequest request =
                new ChangesRequest(scan.revision(), ordinal, scan.watches()::isWatched, 1, FlowLimits.WHOLE_BYTES);
        try (RevisionViews.View view = views.open(scan.revision())) {
            ChangesResult result = view.changes(request);
            if (result instanceof ChangesResult.Compacted past) {
                throw WatchStart.compacted(scan.revision(), past.compactedRevision());
            }
            return (ChangesResult.Page) result;
        }
    }

    private static void add(Scan scan, List<KeyChange> changes) {
        for (KeyChange change : changes) {
            for (Watch watch : scan.watches().find(List.of(change))) {
                Sum sum = Objects.requireNonNull(scan.sums().get(watch));
                sum.bytes().addAndGet(sum.size().applyAsLong(change));
            }
        }
    }
}
