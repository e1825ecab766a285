package io.trivet.statemachine;

import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.View;

/**
 * The store at one moment, for an answer that is read page by page while its client takes it: a compaction does not change what it
 * sees. The disk space of what was deleted since is not given back until it is closed. Thread-safe.
 */
public final class HeldView implements AutoCloseable {
    private final Store store;
    private final Database database;
    private final View view;
    private boolean isClosed;

    HeldView(Store store, Database database) {
        this.store = store;
        this.database = database;
        this.view = database.hold();
    }

    /**
     * As {@link StoreView#list}, at that moment, but records may be {@link ListResult.Row}s. After {@link Store#replaceWith} the new content is
     * read: each revision that it has is the same there.
     */
    public ListResult list(ListRequest request) {
        return store.use(live -> {
            synchronized (this) {
                if (!isClosed && live.database() == database) {
                    return Lister.rows(view, live.counts(), request);
                }
            }
            return store.view(now -> now.list(request));
        });
    }

    /** May wait for a page that is being read. */
    @Override
    public synchronized void close() {
        isClosed = true;
        database.release(view);
    }
}
