package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ImmutableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store of a backup, extracted to a temporary folder, which is deleted at the end. One thread. */
public final class ExtractedBackup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExtractedBackup.class);

    private final BackupFile file;
    private final Path folder;
    private final Store store;

    private ExtractedBackup(BackupFile file, Path folder, Store store) {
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
        BackupFile backup = Verification.digests(file, progress);
        return open(file, backup, makeFolder(temporary), progress);
    }

    /**
     * The same for a file whose digests are verified.
     *
     * @param folder the temporary one; what an interrupted process has left there is deleted
     */
    static ExtractedBackup open(Path file, BackupFile backup, Path folder, Progress progress) throws BackupException {
        Path extracted = folder.resolve("store");
        try {
            extract(file, extracted, progress.begin("extracted"));
            LongConsumer checked = progress.begin("checked");
            long bytes = 0;
            for (Part part : backup.manifest().parts()) {
                if (ImmutableFiles.isOne(extracted.resolve(part.name()))) {
                    ImmutableFiles.verify(extracted.resolve(part.name()));
                }
                bytes += part.bytes();
                checked.accept(bytes);
            }
            return new ExtractedBackup(
                    backup, folder, Store.open(extracted, backup.manifest().clusterId(), StoppedNode.STORE));
        } catch (StoreException e) {
            delete(folder);
            throw damaged(file, e);
        } catch (BackupException | RuntimeException | Error e) {
            delete(folder);
            throw e;
        }
    }

    static BackupException damaged(Path file, StoreException e) {
        return new BackupException(
                Kind.NOT_A_BACKUP, "the digests of " + file + " are right, but its store is not: " + e.getMessage(), e);
    }

    private static Path makeFolder(Path parent) throws BackupException {
        try {
            return Files.createTempDirectory(parent, ".trivet-backup-");
        } catch (IOException e) {
            throw new BackupException(
                    Kind.DISK, "cannot make a temporary folder in " + parent + ": " + Disk.reason(e), e);
        }
    }

    private static void extract(Path file, Path folder, LongConsumer progress) throws BackupException {
        try {
            Disk.deleteTree(Disk.parent(folder));
            Disk.makeFolders(Disk.parent(folder));
            BackupFile.extract(file, folder, progress);
        } catch (IOException e) {
            throw new BackupException(Kind.DISK, "cannot make " + Disk.parent(folder) + ": " + Disk.reason(e), e);
        } catch (StoreException e) {
            throw new BackupException(Kind.DISK, String.valueOf(e.getMessage()), e);
        }
    }

    /** What the file says of itself. */
    public BackupFile file() {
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
