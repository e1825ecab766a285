package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The verified store of a backup, in a {@link StagingDirectory} for each data directory that is to get it. The file is extracted and
 * verified once, for the first of them; the others get copies. One thread.
 */
final class StagedBackup implements AutoCloseable {
    private record Verified(Path store, String origin, List<String> warnings, BackupAccounts accounts) {}

    private final Restorable backup;
    private final Progress progress;
    private final Map<Path, StagingDirectory> directories = new HashMap<>();
    private @Nullable Verified verified;

    StagedBackup(Restorable backup, Progress progress) {
        this.backup = backup;
        this.progress = progress;
    }

    Restorable backup() {
        return backup;
    }

    /** Stages the store for a data directory, unless that is done. It is on disk when this returns. No store may have been moved yet. */
    void stage(Path root) throws BackupException {
        if (directories.containsKey(root)) {
            return;
        }
        StagingDirectory directory = StagingDirectory.create(root);
        directories.put(root, directory);
        try {
            requireSpace(root, directory.path());
            if (verified == null) {
                verified = extract(directory);
            } else {
                copy(verified.store(), directory.store());
            }
            Disk.syncDirectory(directory.store());
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot write " + directory.store(), e);
        }
    }

    private void requireSpace(Path root, Path directory) throws IOException, BackupException {
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (usable < backup.storeBytes()) {
            throw Kind.DISK.because("the restore needs " + backup.storeBytes() + " bytes on the disk of " + root
                    + ", which has " + usable);
        }
    }

    /**
     * Extracts and audits the store. Each file is synced in the background meanwhile, so little is left for the final
     * sync.
     */
    private Verified extract(StagingDirectory directory) throws IOException, BackupException {
        try (Worker syncs = new Worker("trivet-sync");
                ExtractedBackup extracted = ExtractedBackup.keepIn(
                        directory.store(), backup, progress, file -> syncs.submit(() -> syncIfPresent(file)))) {
            String origin = Verification.origin(extracted, progress);
            syncs.await();
            return new Verified(
                    directory.store(),
                    origin,
                    extracted.warnings(),
                    new BackupAccounts(extracted.store().accounts()));
        }
    }

    private static void syncIfPresent(Path file) throws IOException {
        try {
            Disk.sync(file);
        } catch (NoSuchFileException e) {
            // The store is open by now, and has replaced the file.
        }
    }

    /** Copies a store without hard links: one bad sector must not corrupt several replicas. */
    private void copy(Path from, Path to) throws IOException {
        LongConsumer copied = progress.begin("copied");
        Files.createDirectory(to);
        long bytes = 0;
        for (Path file : Disk.list(from)) {
            bytes += Files.size(Files.copy(file, to.resolve(file.getFileName())));
            copied.accept(bytes);
        }
    }

    /** The store that was staged for a data directory. */
    Path store(Path root) {
        return Objects.requireNonNull(directories.get(root)).store();
    }

    /** Renames the store that was staged for a data directory. The new name is on disk when this returns. */
    void moveTo(Path root, Path target) throws IOException {
        Disk.rename(store(root), target);
        Objects.requireNonNull(directories.remove(root)).close();
    }

    /**
     * The digest that all members of the restored cluster must have in common. An extract of an archive has to be
     * staged to compute it.
     */
    String origin(Path root) throws BackupException {
        if (verified == null && backup.isExtract()) {
            stage(root);
        }
        return verified == null ? backup.origin() : verified.origin();
    }

    /** Compares the file's digests unless staging has done that. So a corrupt file is refused even if no member needs it. */
    void requireIntactFile() throws BackupException {
        if (verified == null && backup instanceof TrivetBackup own) {
            own.verify(progress);
        }
    }

    /** Warnings about what is missing from the staged store, or may be wrong in it. */
    List<String> warnings() {
        return Objects.requireNonNull(verified).warnings();
    }

    /** The accounts in the staged store. */
    BackupAccounts accounts() {
        return Objects.requireNonNull(verified).accounts();
    }

    @Override
    public void close() {
        directories.values().forEach(StagingDirectory::close);
    }
}
