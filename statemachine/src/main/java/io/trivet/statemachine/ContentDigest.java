package io.trivet.statemachine;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.View;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The {@link StoreView#digest} of a store at one moment, computed in steps while writes continue. Until it is closed,
 * the disk space of rows deleted since then is not reclaimed. Thread-safe.
 */
public final class ContentDigest implements AutoCloseable {
    private final Store store;
    private final Database database;
    private final View view;
    private final RowDigest rows;
    private boolean isClosed;

    ContentDigest(Store store, Database database) {
        this.store = store;
        this.database = database;
        this.view = database.hold();
        this.rows = new RowDigest(view);
    }

    /**
     * Reads about {@code bytes} more bytes.
     *
     * @return the digest in hexadecimal, only once; null until everything is read
     * @throws StoreException when a read fails, this digest is closed, or the store's content was replaced
     */
    public @Nullable String advance(long bytes) {
        return store.<@Nullable String>use(live -> {
            synchronized (this) {
                if (isClosed || live.database() != database) {
                    throw new StoreException("the digest was given up");
                }
                byte[] digest = rows.advance(bytes);
                return digest == null ? null : HexFormat.of().formatHex(digest);
            }
        });
    }

    /** How many bytes were read so far. */
    public synchronized long bytes() {
        return rows.bytes();
    }

    /** May block until a running step completes. */
    @Override
    public synchronized void close() {
        isClosed = true;
        database.release(view);
    }
}
