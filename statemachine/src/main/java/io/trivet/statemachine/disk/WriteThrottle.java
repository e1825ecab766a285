package io.trivet.statemachine.disk;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Switches RocksDB's write stalls on and off. In a stall, writes wait for compactions that are behind. They are on by
 * default.
 */
public final class WriteThrottle {
    private static final int UNREACHABLE_TABLES = 1 << 20;

    /** The level-0 tables that may still be added: by a checkpoint's own flush, and by one in progress. */
    private static final int COMING_TABLES = 2;

    private final RocksDB rocks;
    private final List<Triggers> families;

    /** Holds a family once for each checkpoint that lifts its stalls. Guarded by this. */
    private final List<Triggers> lifted = new ArrayList<>();

    /** The families whose options have no stalls now. Guarded by this. */
    private final Set<Triggers> unthrottled = new HashSet<>();

    private volatile boolean isOn = true;

    /** The numbers of level-0 tables of a family at which writes slow down, and stop. */
    public record Triggers(ColumnFamilyHandle family, int slowdown, int stop) {}

    public interface Call {
        void run() throws RocksDBException;
    }

    public WriteThrottle(RocksDB rocks, List<Triggers> families) {
        this.rocks = rocks;
        this.families = families;
    }

    /**
     * Turns stalls on or off. They must be off while the {@link CompactionLimit} may forbid compactions, or writes
     * would wait forever. One thread at a time; a change syncs small files, but never waits for a checkpoint.
     */
    public void set(boolean isOn) {
        if (this.isOn != isOn) {
            update(() -> this.isOn = isOn);
        }
    }

    /**
     * Runs a checkpoint with stalls off. Otherwise RocksDB would delay it for as long as one more table could slow
     * writes, even with nothing to flush, and has no option against it.
     */
    public void liftFor(Call checkpoint) throws RocksDBException {
        List<Triggers> behind = nearSlowdown();
        if (behind.isEmpty()) {
            checkpoint.run();
            return;
        }
        update(() -> lifted.addAll(behind));
        try {
            checkpoint.run();
        } finally {
            update(() -> behind.forEach(lifted::remove));
        }
    }

    private List<Triggers> nearSlowdown() throws RocksDBException {
        List<Triggers> near = new ArrayList<>();
        for (Triggers triggers : families) {
            int tables = Integer.parseInt(rocks.getProperty(triggers.family(), "rocksdb.num-files-at-level0"));
            if (tables + COMING_TABLES >= triggers.slowdown()) {
                near.add(triggers);
            }
        }
        return near;
    }

    private synchronized void update(Runnable change) {
        change.run();
        for (Triggers triggers : families) {
            boolean stalls = isOn && !lifted.contains(triggers);
            boolean hasChanged = stalls ? unthrottled.remove(triggers) : unthrottled.add(triggers);
            if (hasChanged) {
                setOptions(triggers, stalls);
            }
        }
    }

    private void setOptions(Triggers triggers, boolean stalls) {
        MutableColumnFamilyOptions options = MutableColumnFamilyOptions.builder()
                .setLevel0SlowdownWritesTrigger(stalls ? triggers.slowdown() : UNREACHABLE_TABLES)
                .setLevel0StopWritesTrigger(stalls ? triggers.stop() : UNREACHABLE_TABLES)
                .build();
        try {
            rocks.setOptions(triggers.family(), options);
        } catch (RocksDBException e) {
            // The options take effect even if the disk has no space for RocksDB's copy of them, which is never read.
        }
    }
}
