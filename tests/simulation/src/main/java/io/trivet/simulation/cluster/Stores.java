package io.trivet.simulation.cluster;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Real stores, which one run after the other uses: to open one takes as long as many steps of a run. One thread. */
public final class Stores implements AutoCloseable {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 64 << 10, 1 << 20);

    private static final int USES_TO_A_FLUSH = 8;

    private final Path folder;
    private final List<Store> stores = new ArrayList<>();
    private int snapshots;
    private int uses;

    /** Makes a folder for them, in memory where the machine has that. */
    public Stores() {
        Path memory = Path.of("/dev/shm");
        try {
            folder = Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "trivet-simulation")
                    : Files.createTempDirectory("trivet-simulation");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The store of a member, without any content. */
    Store empty(int member) {
        while (stores.size() <= member) {
            stores.add(Store.open(folder.resolve("store-" + stores.size()), "simulation", OPTIONS));
        }
        Store store = stores.get(member);
        store.clear();
        if (uses++ % USES_TO_A_FLUSH == 0) { // until then it has what was deleted in memory, and reads pass over that
            store.flush();
        }
        return store;
    }

    /** A folder for a snapshot, which does not exist yet. */
    Path snapshot() {
        return folder.resolve("snapshot-" + snapshots++);
    }

    @Override
    public void close() {
        stores.forEach(Store::close);
        try {
            Disk.deleteTree(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
