package io.trivet.statemachine.storage;

import io.trivet.statemachine.cache.ValueCache;
import io.trivet.statemachine.storage.Database.Family;
import org.jspecify.annotations.Nullable;

/** Rows to look up: the database's as they are now, or those of a view. */
public interface RowSource {
    byte @Nullable [] get(Family family, byte[] key);

    /** The last row from a key on and up to another, null when there is none. */
    @Nullable Row lastRow(Family family, byte[] from, byte[] upTo);

    /** The rows from a key on and before another, null for no end. */
    Cursor rows(Family family, byte[] from, byte @Nullable [] before);

    /** The cache of these rows' long values. Only {@link LongValues} uses it: the methods above always ask RocksDB. */
    ValueCache.Generation cachedValues();

    /** A row as it is stored. */
    record Row(byte[] key, byte[] value) {}
}
