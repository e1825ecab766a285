package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Worker;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.apache.commons.io.output.CountingOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup that is being saved. It gets its final name only when it is complete, verified and on disk. Only its owner
 * may read it.
 *
 * <ul>
 *   <li>{@code NAME.part} is locked meanwhile. A crash leaves it unlocked, and the next attempt deletes what is left. It
 *       is empty and never opened again, because a process loses its lock when it closes any descriptor of the file.
 *   <li>{@code NAME.part.store} is a directory with the backup, and with its store while that is verified. The backup
 *       has a random name there, so no process can ever rename a file that another has written.
 * </ul>
 */
final class PartFile implements AutoCloseable {
    static final String SUFFIX = ".part";

    private static final Logger LOG = LoggerFactory.getLogger(PartFile.class);

    private final Path lockFile;
    private final FileChannel lock;
    private final Path path;

    private PartFile(Path lockFile, FileChannel lock) {
        this.lockFile = lockFile;
        this.lock = lock;
        this.path = directory(lockFile).resolve(UUID.randomUUID().toString());
    }

    /**
     * Locks the name until this is closed.
     *
     * @param file the backup's final name
     * @throws BackupException also when another process is saving the same file
     */
    static PartFile create(Path file) throws BackupException {
        Path lockFile = file.resolveSibling(file.getFileName() + SUFFIX);
        try {
            while (true) {
                try {
                    FileChannel lock =
                            Disk.createFile(lockFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                    // Before the file was locked, another process may have deleted it as abandoned.
                    if (isFree(lock) && Files.exists(lockFile)) {
                        return new PartFile(lockFile, lock).withEmptyDirectory();
                    }
                    lock.close();
                } catch (FileAlreadyExistsException e) {
                    if (!deleteAbandoned(lockFile)) {
                        throw Kind.IN_THE_WAY.because("another process is saving " + file + " just now");
                    }
                }
            }
        } catch (IOException e) {
            throw cannotWrite(lockFile, e);
        }
    }

    private PartFile withEmptyDirectory() throws IOException {
        try {
            Disk.deleteTree(directory(lockFile));
            Disk.makeDirectories(directory(lockFile));
            return this;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Deletes what an interrupted process has left. Returns false if a process is still saving there. */
    static boolean deleteAbandoned(Path lockFile) throws IOException {
        try (FileChannel left = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
            if (!isFree(left)) {
                return false;
            }
            delete(lockFile);
        } catch (NoSuchFileException e) {
            LOG.debug("the save of {} has just ended", lockFile);
        }
        return true;
    }

    /** Deletes the lock file last, so that a later process can finish an interrupted deletion. */
    private static void delete(Path lockFile) throws IOException {
        Disk.deleteTree(directory(lockFile));
        Files.deleteIfExists(lockFile);
    }

    private static boolean isFree(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /** Writes the backup, and verifies it while it is synced. */
    Saved write(Source source, Progress progress) throws BackupException {
        try (FileChannel channel = Disk.createFile(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                Worker syncs = new Worker("trivet-sync")) {
            OutputStream out = counting(Channels.newOutputStream(channel), progress.begin("written"));
            source.writeTo(out);
            out.flush();
            syncs.submit(() -> channel.force(true));
            Saved saved =
                    requireIntact(source, BackupFile.inspect(path), progress); // extracting it compares every digest
            syncs.await();
            return saved;
        } catch (IOException e) {
            throw cannotWrite(path, e);
        } catch (StoreException e) {
            throw source.blame().failed("what came is no backup", e);
        }
    }

    private Saved requireIntact(Source source, BackupFile backup, Progress progress) throws BackupException {
        try {
            return Verification.requireIntact(new TrivetBackup(path, backup), work(), progress);
        } catch (BackupException e) {
            throw e.kind() == Kind.NOT_A_BACKUP
                    ? source.blame().failed("the backup of " + source + " is refused", e)
                    : e;
        }
    }

    /** An unused path to which a store may be extracted until this is closed. Other users cannot access it. */
    Path work() {
        return path.resolveSibling("extracted");
    }

    private static Path directory(Path lockFile) {
        return lockFile.resolveSibling(lockFile.getFileName() + ".store");
    }

    /** Gives the backup its final name, replacing any file of that name. */
    void rename(Path file) throws BackupException {
        try {
            Disk.rename(path, file);
        } catch (IOException e) {
            throw cannotWrite(path, e);
        }
    }

    /** Deletes all but a backup that was renamed. A failure is only a warning, as it does not affect that backup. */
    @Override
    public void close() {
        try (lock) {
            delete(lockFile);
        } catch (IOException e) {
            LOG.warn("cannot delete {} and {}: {}", lockFile, directory(lockFile), Disk.reason(e));
        }
    }

    private static BackupException cannotWrite(Path path, IOException e) {
        return Kind.DISK.failed("cannot write " + path, e);
    }

    private static OutputStream counting(OutputStream out, LongConsumer written) {
        return new CountingOutputStream(out) {
            @Override
            protected void afterWrite(int length) {
                written.accept(getByteCount());
            }
        };
    }
}
