package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.StoreDisk;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;

/** A node's store, which keeps to the limits of its disk for as long as it is open: also before Raft starts, and after it stops. */
public record LimitedStore(Store store, StorageSpace space) implements AutoCloseable {
    private record Left(LogDisk disk, InodeMonitor inodes) implements StoreDisk {
        @Override
        public long freeBytes() {
            return disk.freeBytes();
        }

        @Override
        public boolean canMakeFiles() {
            return !inodes.last().areExhausted();
        }
    }

    /** Opens the store. Fails like {@link Store#open}. */
    public static LimitedStore open(
            Scheduler scheduler, NodeConfig config, DataDirectory directory, StoreOptions options) {
        return open(scheduler, config, directory, options, new LogDisk.OfDirectory(directory.root()));
    }

    static LimitedStore open(
            Scheduler scheduler, NodeConfig config, DataDirectory directory, StoreOptions options, LogDisk disk) {
        InodeMonitor inodes = new InodeMonitor(scheduler, disk);
        inodes.refresh();
        Store store = Store.open(directory.store(), config.clusterId(), options, new Left(disk, inodes));
        Path snapshots = DataFiles.snapshots(directory.raft());
        LimitedStore opened =
                new LimitedStore(store, new StorageSpace(scheduler, config.limits(), store, snapshots, disk, inodes));
        try {
            opened.space.monitor();
            return opened;
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    @Override
    public void close() {
        space.close();
        store.close();
    }
}
