package io.trivet.statemachine;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.View;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The {@link StoreView#digest} of a store at one moment, computed in steps while the store goes on. The disk space of what was deleted
 * since is not given back until it is closed. Thread-safe.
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
     * Reads about so many more bytes.
     *
     * @return the digest in hexadecimal, once; null before all is read
     * @throws StoreException when it cannot be read, or this was closed, or the store has another content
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

    /** May wait for a step. */
    @Override
    public synchronized void close() {
        isClosed = true;
        database.release(view);
    }
}
