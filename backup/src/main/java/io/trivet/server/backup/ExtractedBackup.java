package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.migration.RecordLimits;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store of a backup, extracted to a temporary folder, which is deleted at the end. One thread. */
public final class ExtractedBackup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExtractedBackup.class);

    /** The system caches the files, which were just written. The archiver verifies its bases in little memory. */
    private static final StoreOptions STORE = new StoreOptions(24 << 20, 1 << 20, 32 << 20);

    private final Restorable file;
    private final Path folder;
    private final Store store;

    private ExtractedBackup(Restorable file, Path folder, Store store) {
        this.file = file;
        this.folder = folder;
        this.store = store;
    }

    /**
     * Verifies every digest of a backup and the checksums in its files, and opens its store.
     *
     * @param temporary an existing folder, in which the temporary one is made
     */
    public static ExtractedBackup open(Path file, Path temporary, Progress progress) throws BackupException {
        Restorable backup = Restorable.verify(file, RecordLimits.HIGHEST, progress);
        return open(backup, makeFolder(temporary), progress);
    }

    /**
     * The same for a file whose head is read. That of etcd must have a verified digest.
     *
     * @param folder the temporary one; what an interrupted process has left there is deleted
     */
    static ExtractedBackup open(Restorable backup, Path folder, Progress progress) throws BackupException {
        Path extracted = folder.resolve("store");
        try {
            extract(backup, extracted, progress.begin("extracted"));
            if (backup instanceof TrivetBackup own) {
                verifyChecksums(own.file().manifest(), extracted, progress.begin("checked"));
            }
            return new ExtractedBackup(backup, folder, Store.open(extracted, backup.clusterId(), STORE));
        } catch (StoreException e) {
            delete(folder);
            throw damaged(backup.path(), e);
        } catch (BackupException | RuntimeException | Error e) {
            delete(folder);
            throw e;
        }
    }

    private static void verifyChecksums(CheckpointManifest manifest, Path extracted, LongConsumer progress) {
        long bytes = 0;
        for (Part part : manifest.parts()) {
            if (ImmutableFiles.isOne(extracted.resolve(part.name()))) {
                ImmutableFiles.verify(extracted.resolve(part.name()));
            }
            bytes += part.bytes();
            progress.accept(bytes);
        }
    }

    static BackupException damaged(Path file, StoreException e) {
        return Kind.NOT_A_BACKUP.failed("the digests of " + file + " are right, but its store is not", e);
    }

    private static Path makeFolder(Path parent) throws BackupException {
        try {
            return Files.createTempDirectory(parent, ".trivet-backup-");
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot make a temporary directory in " + parent, e);
        }
    }

    private static void extract(Restorable backup, Path folder, LongConsumer progress) throws BackupException {
        try {
            Disk.deleteTree(Disk.parent(folder));
            Disk.makeFolders(Disk.parent(folder));
            backup.extract(folder, progress);
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot make " + Disk.parent(folder), e);
        } catch (StoreException e) {
            throw Kind.DISK.because(e);
        }
    }

    /** What the file says of itself. */
    public Restorable file() {
        return file;
    }

    public Store store() {
        return store;
    }

    @Override
    public void close() {
        store.close();
        delete(folder);
    }

    private static void delete(Path folder) {
        try {
            Disk.deleteTree(folder);
        } catch (IOException e) {
            LOG.warn("{} is of no more use and could not be deleted: {}", folder, Disk.reason(e));
        }
    }
}
