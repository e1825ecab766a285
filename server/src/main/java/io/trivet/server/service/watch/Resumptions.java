package io.trivet.server.service.watch;

import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.LastChange;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.LastChangeScan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Scans the ranges of watches whose positions are compacted, for their {@link LastChange}. Scans take turns step by step. Watches of the same
 * range share one, as thousands resume at once after a node has failed. Thread-safe; no method blocks.
 */
final class Resumptions {
    private final StoreAccess access;
    private final Store store;
    private final Executor thread;

    /** The scans in progress. Only {@link #thread} uses the map. */
    private final Map<KeyRange, SharedScan> running = new HashMap<>();

    /** @param thread a single thread, which may wait for the disk */
    Resumptions(StoreAccess access, Store store, Executor thread) {
        this.access = access;
        this.store = store;
        this.thread = thread;
    }

    /**
     * Finds the range's last change. The result may come from a scan that began before the call, and is valid all the
     * same. It may never complete if the watch is closed.
     */
    CompletableFuture<LastChange> lastChange(KeyRange range, Watch watch) {
        return CompletableFuture.supplyAsync(() -> join(range, watch), thread).thenCompose(scan -> scan.result);
    }

    private SharedScan join(KeyRange range, Watch watch) {
        SharedScan scan = running.get(range);
        if (scan == null) {
            scan = new SharedScan(range);
            running.put(range, scan);
            thread.execute(scan::step);
        }
        scan.watches.add(watch);
        return scan;
    }

    private final class SharedScan {
        final CompletableFuture<LastChange> result = new CompletableFuture<>();
        final List<Watch> watches = new ArrayList<>(1);
        private final KeyRange range;
        private LastChangeScan scan;
        private @Nullable HeldView view;

        SharedScan(KeyRange range) {
            this.range = range;
            this.scan = new LastChangeScan(range, RecentChanges.MAX_SET_BYTES);
        }

        void step() {
            try {
                watches.removeIf(Watch::isClosed);
                LastChange found = watches.isEmpty() ? null : advance();
                if (found == null && !watches.isEmpty()) {
                    thread.execute(this::step);
                    return;
                }
                finish();
                if (found != null) {
                    result.complete(found);
                }
            } catch (RuntimeException | Error e) { // otherwise its watches would wait for ever
                result.completeExceptionally(e);
                finish();
            }
        }

        private @Nullable LastChange advance() {
            HeldView held = view != null ? view : access.fromStore(store::hold);
            view = held;
            if (!access.fromStore(() -> held.step(scan))) { // a snapshot has replaced the store
                held.close();
                view = null;
                scan = new LastChangeScan(range, RecentChanges.MAX_SET_BYTES);
            }
            return scan.result();
        }

        private void finish() {
            running.remove(range);
            if (view != null) {
                view.close();
                view = null;
            }
        }
    }
}
