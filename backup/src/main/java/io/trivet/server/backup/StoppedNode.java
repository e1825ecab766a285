package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal;
import io.trivet.server.log.CorruptLogException;
import io.trivet.server.raft.OfflineLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A backup from the data directory of a stopped node: its store, plus all later entries of its log. The directory is
 * only read. The work is done on a copy, with hard links to the immutable files.
 */
public final class StoppedNode implements Source {
    static final StoreOptions STORE = new StoreOptions(64 << 20, 1 << 20, 32 << 20);

    private final Path dataDir;
    private final Path work;
    private final String version;
    private final boolean salvages;

    /**
     * @param work a directory for the copy, which is created and deleted by this class; best on the data directory's
     *     file system
     * @param version the version of this software, written into the backup
     * @param salvages whether a corrupt or missing log is read as far as possible; otherwise it is refused
     */
    public StoppedNode(Path dataDir, Path work, String version, boolean salvages) {
        this.salvages = salvages;
        this.dataDir = dataDir;
        this.work = work;
        this.version = version;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException, BackupException {
        try (DataDirectory directory = DataDirectory.forReading(dataDir)) {
            if (directory.identity().state() == NodeIdentity.State.RESTORING) {
                throw failed("a restore into it was interrupted", null);
            }
            Path checkpoint = prepare(directory);
            BackupFile.write(checkpoint, out);
        } catch (Refusal e) {
            throw Kind.DATA_DIRECTORY.because(e);
        } catch (StoreException e) {
            throw failed(String.valueOf(e.getMessage()), e);
        } finally {
            TemporaryFiles.delete(work);
        }
    }

    @Override
    public Kind blame() {
        return Kind.DATA_DIRECTORY;
    }

    @Override
    public String toString() {
        return dataDir.toString();
    }

    private Path prepare(DataDirectory directory) throws BackupException {
        Path checkpoint = work.resolve("checkpoint");
        replayed(directory, store -> {
            store.checkpoint(checkpoint);
            return CheckpointManifest.write(checkpoint, version, Instant.now());
        });
        return checkpoint;
    }

    /** The revision at the end of the node's log. After a crash, its store has an earlier one. */
    long revision(DataDirectory directory) throws BackupException {
        try {
            return replayed(directory, Store::revision);
        } finally {
            TemporaryFiles.delete(work);
        }
    }

    private <T> T replayed(DataDirectory directory, Function<Store, T> use) throws BackupException {
        try {
            copy(directory);
        } catch (IOException | UncheckedIOException e) {
            throw Kind.DISK.failed("cannot copy " + dataDir + " to " + work, e);
        }
        try (Store store =
                Store.open(DataFiles.store(work), directory.identity().clusterId(), STORE)) {
            if (salvages) {
                OfflineLog.salvage(directory.raft(), store);
            } else {
                OfflineLog.replay(directory.raft(), store);
            }
            return use.apply(store);
        } catch (CorruptLogException e) {
            throw failed(e.getMessage() + "; --salvage saves what comes before that", e);
        } catch (IOException | StoreException e) {
            throw failed(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Copies the store, including the directories beside it that a crash leaves while a snapshot replaces the store.
     */
    private void copy(DataDirectory directory) throws IOException {
        Disk.deleteTree(work);
        Disk.makeDirectories(work);
        for (Path path : Disk.list(directory.root())) {
            if (DataFiles.isOfStore(path)) {
                ImmutableFiles.copyDatabase(path, work.resolve(path.getFileName()));
            }
        }
    }

    private BackupException failed(String why, @Nullable Exception cause) {
        return Kind.DATA_DIRECTORY.because("no backup can be made from " + dataDir + ": " + why, cause);
    }
}
