package io.trivet.statemachine.storage;

import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.Found;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code latest}, with a {@link RowCache} in front. All writes to the family go through here. Any thread,
 * except for {@link #write}, which only the apply thread calls.
 */
public final class CurrentRecords {
    private final Database database;
    private final RowCache cache;

    /** A key and its row, null when it has none. */
    public record Row(byte[] key, byte @Nullable [] bytes) {}

    public CurrentRecords(Database database, RowCache cache) {
        this.database = database;
        this.cache = cache;
    }

    public byte @Nullable [] get(byte[] key) {
        int hash = RowCache.hash(key);
        byte[] cached = cache.get(key, hash);
        if (cached != null) {
            return cached;
        }
        long generation = cache.generation(hash);
        return remembered(key, hash, generation, database.get(Family.LATEST, key));
    }

    /** Looks a key up like {@link #get}, but returns null if that would read a file. */
    public @Nullable Found tryGet(byte[] key) {
        int hash = RowCache.hash(key);
        byte[] cached = cache.get(key, hash);
        if (cached != null) {
            return new Found(cached);
        }
        long generation = cache.generation(hash);
        Found found = database.tryGet(Family.LATEST, key);
        if (found != null) {
            remembered(key, hash, generation, found.row());
        }
        return found;
    }

    private byte @Nullable [] remembered(byte[] key, int hash, long generation, byte @Nullable [] row) {
        if (row != null) {
            cache.put(key, hash, generation, row);
        }
        return row;
    }

    /**
     * Looks up several keys at once, which is cheaper. The rows are in the order of the keys, null where there is none.
     * They are not cached, because the caller is the apply thread, which is about to overwrite them.
     */
    public List<byte @Nullable []> get(List<byte[]> keys) {
        List<byte @Nullable []> rows = new ArrayList<>(keys.size());
        List<byte[]> absent = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            byte[] row = cache.get(key, RowCache.hash(key));
            rows.add(row);
            if (row == null) {
                absent.add(key);
            }
        }
        List<byte @Nullable []> found = database.get(Family.LATEST, absent);
        for (int i = 0, next = 0; i < rows.size(); i++) {
            if (rows.get(i) == null) {
                rows.set(i, found.get(next++));
            }
        }
        return rows;
    }

    /**
     * Makes a batch visible, as {@link Database#write(Batch, Runnable)} does.
     *
     * @param rows the rows that the batch writes to this family
     */
    public void write(Batch batch, Collection<Row> rows, Runnable progress) {
        rows.forEach(row -> cache.beginWrite(row.key()));
        database.write(batch, progress);
        rows.forEach(row -> cache.endWrite(row.key(), row.bytes()));
    }
}
