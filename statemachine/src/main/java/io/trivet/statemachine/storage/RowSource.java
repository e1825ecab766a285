package io.trivet.statemachine.storage;

import io.trivet.statemachine.cache.ValueCache;
import org.jspecify.annotations.Nullable;

/** A source of rows: the live database, or a view of it. */
public interface RowSource {
    byte @Nullable [] get(Family family, byte[] key);

    /** The last row from {@code from} to {@code upTo} (inclusive), null when there is none. */
    @Nullable Row lastRow(Family family, byte[] from, byte[] upTo);

    /** Opens a cursor from {@code from} to {@code before} (exclusive); null means no upper bound. */
    Cursor rows(Family family, byte[] from, byte @Nullable [] before);

    /** The cache of these rows' long values. Only {@link LongValues} uses it: the methods above always ask RocksDB. */
    ValueCache.Generation cachedValues();

    /** A row as it is stored. */
    record Row(byte[] key, byte[] value) {}
}
