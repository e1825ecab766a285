package io.trivet.server.service.watch;

import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Keeps a view of the store for each revision that is sent in parts, so that no compaction aborts an event in flight.
 * Thread-safe.
 */
final class RevisionViews {
    private final StoreAccess access;
    private final Store store;
    private final Executor threads;
    private final Map<Long, View> views = new HashMap<>();

    /** @param threads close views, which may wait for a page that is being read */
    RevisionViews(StoreAccess access, Store store, Executor threads) {
        this.access = access;
        this.store = store;
        this.threads = threads;
    }

    /** The view that is kept for a revision, or else a new one. The caller closes it. */
    synchronized View open(long revision) {
        return views.computeIfAbsent(revision, same -> new View(revision, access.fromStore(store::hold)))
                .share();
    }

    /** A reference-counted view. Each user must close it exactly once. */
    final class View implements AutoCloseable {
        final long revision;
        private final HeldView held;
        private int users;

        private View(long revision, HeldView held) {
            this.revision = revision;
            this.held = held;
        }

        /** Adds a reference. */
        View share() {
            synchronized (RevisionViews.this) {
                users++;
                return this;
            }
        }

        ChangesResult changes(ChangesRequest request) {
            return access.fromStore(() -> held.changes(request));
        }

        @Override
        public void close() {
            synchronized (RevisionViews.this) {
                if (--users == 0) {
                    views.remove(revision);
                    threads.execute(held::close);
                }
            }
        }
    }
}
