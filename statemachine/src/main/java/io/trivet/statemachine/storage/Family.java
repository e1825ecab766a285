package io.trivet.statemachine.storage;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** A column family. {@code StoreView.digest} hashes them in this order. */
public enum Family {
    LATEST,
    HISTORY,
    CHANGES,
    META,

    /** The {@link LongValues}. It is RocksDB's default family, which earlier releases have too and leave empty. */
    VALUES;

    public byte[] rocksName() {
        String name = this == VALUES ? "default" : name().toLowerCase(Locale.ROOT);
        return name.getBytes(StandardCharsets.US_ASCII);
    }
}
