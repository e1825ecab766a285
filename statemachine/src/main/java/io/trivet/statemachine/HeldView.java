package io.trivet.statemachine;

import io.trivet.statemachine.cache.ValueRef;
import io.trivet.statemachine.changes.ChangeReader;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.list.LastChangeScan;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageScan;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
        return orNow(ifHeld(live -> Lister.rows(view, live.counts(), request)), request);
    }

    /** As {@link #list}, but long values may be left {@link ListResult.Unread}, for {@link #readValues}. */
    public ListResult outline(ListRequest request) {
        return orNow(ifHeld(live -> Lister.outline(view, live.counts(), request)), request);
    }

    /** As {@link #list}, but all records are {@link ListResult.Item}s. */
    public ListResult items(ListRequest request) {
        return orNow(
                ifHeld(live -> Lister.list(view, live.counts(), live.published().time(), request)), request);
    }

    /** As {@link StoreView#changes}, at that moment. After {@link Store#replaceWith} the new content is read. */
    public ChangesResult changes(ChangesRequest request) {
        ChangesResult held = ifHeld(live -> ChangeReader.read(view, request));
        return held != null ? held : store.view(now -> now.changes(request));
    }

    private ListResult orNow(@Nullable ListResult held, ListRequest request) {
        return held != null ? held : store.view(now -> now.list(request));
    }

    /** Where in an array a value belongs. */
    public record Gap(int at, ValueRef value) {}

    /** Copies values that {@link #outline} has named into an array. Returns false after {@link Store#replaceWith}: list them again. */
    public boolean readValues(List<Gap> gaps, byte[] into) {
        return ifHeld(live -> {
                    LongValues values = new LongValues(view);
                    gaps.forEach(gap -> values.read(gap.value(), into, gap.at()));
                    return into;
                })
                != null;
    }

    /**
     * Does all steps of a scan, which may take many seconds. Returns null after {@link Store#replaceWith}, which waits only for a step.
     *
     * @param beforeStep may throw to end the scan
     */
    public @Nullable Usage usage(UsageScan scan, Runnable beforeStep) {
        while (scan.result() == null) {
            beforeStep.run();
            if (ifHeld(live -> {
                        scan.step(view);
                        return scan;
                    })
                    == null) {
                return null;
            }
        }
        return scan.result();
    }

    /** Does the next step of a scan. Returns false after {@link Store#replaceWith}: begin another scan. */
    public boolean step(LastChangeScan scan) {
        return ifHeld(live -> {
                    scan.step(view);
                    return scan;
                })
                != null;
    }

    /** Null if the view has ended. */
    private <T> @Nullable T ifHeld(Function<OpenStore, T> read) {
        return store.<@Nullable T>serve(live -> {
            synchronized (this) {
                return !isClosed && live.database() == database ? read.apply(live) : null;
            }
        });
    }

    /** May wait for a page that is being read. */
    @Override
    public synchronized void close() {
        isClosed = true;
        database.release(view);
    }
}
