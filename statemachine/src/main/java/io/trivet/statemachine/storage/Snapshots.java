package io.trivet.statemachine.storage;

import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/** Gives each view its RocksDB snapshot: a new one or, while the database is frozen, the one of that moment. Thread-safe. */
final class Snapshots {
    private final RocksDB rocks;
    private final IdentityHashMap<Snapshot, Integer> users = new IdentityHashMap<>();
    private volatile @Nullable Snapshot frozen;

    Snapshots(RocksDB rocks) {
        this.rocks = rocks;
    }

    /** Takes a snapshot, which the caller must {@link #release}. */
    synchronized Snapshot take() {
        Snapshot snapshot = frozen != null ? frozen : rocks.getSnapshot();
        users.merge(snapshot, 1, Integer::sum);
        return snapshot;
    }

    synchronized void release(Snapshot snapshot) {
        if (users.merge(snapshot, -1, Integer::sum) == 0) {
            users.remove(snapshot);
            rocks.releaseSnapshot(snapshot);
            snapshot.close();
        }
    }

    synchronized void freeze() {
        frozen = take();
    }

    /** Does nothing unless frozen. */
    synchronized void thaw() {
        Snapshot snapshot = frozen;
        if (snapshot != null) {
            frozen = null;
            release(snapshot);
        }
    }

    boolean isFrozen() {
        return frozen != null;
    }
}
