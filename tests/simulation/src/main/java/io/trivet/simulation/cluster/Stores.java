package io.trivet.simulation.cluster;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Real stores, reused from run to run, because opening one takes as long as many steps of a run. One thread. */
public final class Stores implements AutoCloseable {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 64 << 10, 1 << 20);

    private static final int USES_PER_FLUSH = 8;

    private final Path directory;
    private final Map<Integer, Store> stores = new HashMap<>();
    private int snapshots;
    private int uses;

    /** Creates a directory for the stores, in memory if the machine supports that. */
    public Stores() {
        Path memory = Path.of("/dev/shm");
        try {
            directory = Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "trivet-simulation")
                    : Files.createTempDirectory("trivet-simulation");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the store with this number, emptied. */
    Store empty(int number) {
        Store store = stores.computeIfAbsent(
                number, absent -> Store.open(directory.resolve("store-" + number), "simulation", OPTIONS));
        store.clear();
        if (uses++ % USES_PER_FLUSH == 0) { // until a flush, deleted rows stay in memory, and reads have to skip them
            store.flush();
        }
        return store;
    }

    /** An unused path for the directory of a snapshot. */
    Path snapshot() {
        return directory.resolve("snapshot-" + snapshots++);
    }

    @Override
    public void close() {
        stores.values().forEach(Store::close);
        try {
            Disk.deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
