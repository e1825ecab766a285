package io.trivet.statemachine;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@link Sweep}s of one transaction, which never overlap. Confined to the apply thread. */
final class Sweeps {
    private final TreeMap<byte[], Sweep> byFirst = new TreeMap<>(Arrays::compareUnsigned);

    /** Begins a sweep at a key that no other covers. */
    Sweep begin(byte[] key, int step) {
        Sweep sweep = new Sweep(key, step);
        byFirst.put(key, sweep);
        return sweep;
    }

    /** The last sweep that begins at or before a key; null when there is none. */
    @Nullable Sweep upTo(byte[] key) {
        Map.Entry<byte[], Sweep> found = byFirst.floorEntry(key);
        return found == null ? null : found.getValue();
    }

    /** The sweep that covers a key; null when there is none. */
    @Nullable Sweep at(byte[] key) {
        Sweep sweep = upTo(key);
        return sweep != null && Arrays.compareUnsigned(key, sweep.last) <= 0 ? sweep : null;
    }

    Collection<Sweep> all() {
        return byFirst.values();
    }
}
