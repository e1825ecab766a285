package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Worker;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open store of a backup, extracted with every digest and checksum verified. One thread. */
public final class ExtractedBackup implements AutoCloseable {
    /**
     * Small caches suffice, as the page cache has the files that were just written. The archiver has little memory to
     * verify its bases in.
     */
    private static final StoreOptions STORE = new StoreOptions(24 << 20, 1 << 20, 32 << 20);

    private final Restorable file;
    private final Store store;
    private final List<String> warnings;

    /** The directory that is deleted on close; null if the store is kept. */
    private final @Nullable Path temporary;

    private ExtractedBackup(Restorable file, Store store, List<String> warnings, @Nullable Path temporary) {
        this.file = file;
        this.store = store;
        this.warnings = warnings;
        this.temporary = temporary;
    }

    /**
     * Extracts a file to a temporary directory, which is deleted on close.
     *
     * @param parent an existing directory, in which the temporary one is created
     */
    public static ExtractedBackup open(Path file, Path parent, Progress progress) throws BackupException {
        Restorable backup = Restorable.inspect(file, RecordLimits.HIGHEST, progress);
        Path temporary = createTemporaryDirectory(parent);
        try {
            return extract(temporary.resolve("store"), backup, progress, extracted -> {}, temporary);
        } catch (BackupException | RuntimeException | Error e) {
            TemporaryFiles.delete(temporary);
            throw e;
        }
    }

    /**
     * Extracts an inspected file to a directory that stays, also after a failure.
     *
     * @param directory must not exist; its parent must
     * @param extracted receives each file that is copied from the backup, once it is complete
     */
    static ExtractedBackup keepIn(Path directory, Restorable backup, Progress progress, Consumer<Path> extracted)
            throws BackupException {
        return extract(directory, backup, progress, extracted, null);
    }

    /**
     * Extracts and opens the store. RocksDB's checksums of each file are verified in the background, while the file is
     * still in the page cache.
     */
    private static ExtractedBackup extract(
            Path directory, Restorable backup, Progress progress, Consumer<Path> extracted, @Nullable Path temporary)
            throws BackupException {
        try (Worker checksums = new Worker("trivet-checksums")) {
            List<String> warnings = writeStore(directory, backup, progress, extracted.andThen(file -> {
                if (ImmutableFiles.isImmutable(file)) {
                    checksums.submit(() -> ImmutableFiles.verify(file));
                }
            }));
            checksums.await();
            return new ExtractedBackup(backup, Store.open(directory, backup.clusterId(), STORE), warnings, temporary);
        } catch (StoreException e) {
            throw corrupt(backup.path(), e);
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot verify " + directory, e);
        }
    }

    private static List<String> writeStore(
            Path directory, Restorable backup, Progress progress, Consumer<Path> extracted) throws BackupException {
        try {
            return backup.extract(directory, progress.begin("extracted"), extracted);
        } catch (StoreException e) {
            throw Kind.DISK.because(e);
        }
    }

    static BackupException corrupt(Path file, StoreException e) {
        return Kind.NOT_A_BACKUP.failed("the digests of " + file + " are right, but its store is not", e);
    }

    private static Path createTemporaryDirectory(Path parent) throws BackupException {
        try {
            return Files.createTempDirectory(parent, ".trivet-backup-");
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot make a temporary directory in " + parent, e);
        }
    }

    /** Warnings about what is missing from the store, or may be wrong in it. */
    List<String> warnings() {
        return warnings;
    }

    /** The backup file's description. */
    public Restorable file() {
        return file;
    }

    public Store store() {
        return store;
    }

    @Override
    public void close() {
        store.close();
        if (temporary != null) {
            TemporaryFiles.delete(temporary);
        }
    }
}
