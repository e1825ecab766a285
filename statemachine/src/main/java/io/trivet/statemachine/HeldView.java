package io.trivet.statemachine;

import io.trivet.statemachine.cache.ValueRef;
import io.trivet.statemachine.changes.ChangeReader;
import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.command.RangeFilter;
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
 * A view of the store at one moment, for a response that is read page by page as the client consumes it. Compaction
 * does not affect it. Until it is closed, the disk space of rows deleted since then is not reclaimed. Thread-safe.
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
     * Lists like {@link StoreView#list}, but records may be {@link ListResult.Row}s. After {@link Store#replaceWith} it
     * reads the new content, in which each readable revision has the same records.
     */
    public ListResult list(ListRequest request) {
        return orNow(ifHeld(live -> Lister.rows(view, live.counts(), request)), request);
    }

    /** Lists like {@link #list}, but long values may be left {@link ListResult.Unread}, for {@link #readValues}. */
    public ListResult outline(ListRequest request) {
        return orNow(ifHeld(live -> Lister.outline(view, live.counts(), request)), request);
    }

    /** Lists like {@link #outline} for a sort, and may leave out records that its filter would not select. */
    public ListResult outline(ListRequest request, RangeFilter filter) {
        return orNow(ifHeld(live -> Lister.outline(view, live.counts(), live.orders(), request, filter)), request);
    }

    /** Lists like {@link #list}, but all records are {@link ListResult.Item}s. */
    public ListResult items(ListRequest request) {
        return orNow(
                ifHeld(live -> Lister.list(view, live.counts(), live.published().time(), request)), request);
    }

    /** Reads changes like {@link StoreView#changes}. After {@link Store#replaceWith} it reads the new content. */
    public ChangesResult changes(ChangesRequest request) {
        ChangesResult held = ifHeld(live -> ChangeReader.read(view, request));
        return held != null ? held : store.view(now -> now.changes(request));
    }

    private ListResult orNow(@Nullable ListResult held, ListRequest request) {
        return held != null ? held : store.view(now -> now.list(request));
    }

    /** The offset in an array to which a value is to be copied. */
    public record Gap(int at, ValueRef value) {}

    /**
     * Copies values that {@link #outline} left unread into an array. Returns false after {@link Store#replaceWith}; the
     * caller must then list them again.
     */
    public boolean readValues(List<Gap> gaps, byte[] into) {
        return ifHeld(live -> {
                    LongValues values = new LongValues(view);
                    gaps.forEach(gap -> values.read(gap.value(), into, gap.at()));
                    return into;
                })
                != null;
    }

    /**
     * Runs a scan to completion, which may take many seconds. Returns null after {@link Store#replaceWith}, which waits
     * only for the current step.
     *
     * @param beforeStep may throw to abort the scan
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

    /**
     * Runs the next step of a scan. Returns false after {@link Store#replaceWith}; the caller must then start a new
     * scan.
     */
    public boolean step(LastChangeScan scan) {
        return ifHeld(live -> {
                    scan.step(view);
                    return scan;
                })
                != null;
    }

    /**
     * Reads the rows of this view. What is not kept in rows, such as the time and the accounts, is current. Returns null
     * after {@link Store#replaceWith}.
     */
    public <T> @Nullable T read(Function<StoreView, T> read) {
        return ifHeld(
                live -> read.apply(new StoreView(view, live.published(), live.counts(), live.orders(), bytes -> {})));
    }

    /** Runs a read. Returns null if the view is closed or the database was replaced. */
    private <T> @Nullable T ifHeld(Function<OpenStore, T> read) {
        return store.<@Nullable T>serve(live -> {
            synchronized (this) {
                return !isClosed && live.database() == database ? read.apply(live) : null;
            }
        });
    }

    /** May block until a running read completes. */
    @Override
    public synchronized void close() {
        isClosed = true;
        database.release(view);
    }
}
