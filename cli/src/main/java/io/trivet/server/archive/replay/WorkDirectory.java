package io.trivet.server.archive.replay;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.OsError;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private directory for decrypted data. It is deleted on close and on Ctrl-C. A locked file beside it shows that it is in use, so the
 * next command can delete what kill -9 has left.
 */
public final class WorkDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkDirectory.class);
    private static final String PREFIX = ".trivet-replay-";
    private static final String LOCK = ".lock";

    /** At Ctrl-C, the store still creates files while they are deleted. */
    private static final int DELETE_ATTEMPTS = 20;

    private final Path lockFile;
    private final FileChannel lock;
    private final Thread hook = new Thread(this::delete, "delete-work-directory");
    private int names;
    private boolean isClosed;

    private WorkDirectory(Path lockFile, FileChannel lock) {
        this.lockFile = lockFile;
        this.lock = lock;
    }

    /** @param parent an existing directory */
    public static WorkDirectory in(Path parent) throws ArchiveException {
        try {
            deleteAbandoned(parent);
            WorkDirectory work = locked(parent);
            Runtime.getRuntime().addShutdownHook(work.hook);
            try {
                Disk.makeFolders(directory(work.lockFile));
            } catch (IOException e) {
                work.close();
                throw e;
            }
            return work;
        } catch (IOException e) {
            throw new ArchiveException(
                    Disk.hasFailed(e) ? ExitCode.STORAGE : ExitCode.CONFIGURATION,
                    "cannot make a temporary directory in " + parent + ": " + Disk.reason(e)
                            + "; choose another with --tmp",
                    e);
        }
    }

    private static WorkDirectory locked(Path parent) throws IOException {
        while (true) {
            Path file = parent.resolve(PREFIX + UUID.randomUUID() + LOCK);
            FileChannel channel = Disk.createFile(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            // Before it was locked, another process may have taken it for abandoned.
            if (isFree(channel) && Files.exists(file)) {
                return new WorkDirectory(file, channel);
            }
            channel.close();
        }
    }

    private static void deleteAbandoned(Path parent) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(parent, PREFIX + "*" + LOCK)) {
            for (Path file : files) {
                try (FileChannel left = FileChannel.open(
                        file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                    if (isFree(left)) {
                        Disk.deleteTree(directory(file));
                        Files.delete(file);
                    }
                } catch (IOException e) {
                    LOG.debug("{} is another user's, or was just deleted", file, e);
                }
            }
        }
    }

    private static boolean isFree(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    private static Path directory(Path lockFile) {
        String name = lockFile.toString();
        return Path.of(name.substring(0, name.length() - LOCK.length()));
    }

    /** A path in it that is not in use. */
    Path newPath() {
        return directory(lockFile).resolve(Integer.toString(++names));
    }

    /** The local disk has failed. */
    static ArchiveException failure(Path directory, Exception cause) {
        String why = cause instanceof IOException io ? Disk.reason(io) : cause.getMessage();
        return new ArchiveException(
                ExitCode.STORAGE,
                OsError.FULL.caused(cause)
                        ? "the disk of " + directory
                                + " is full; it needs room for twice the store, or choose another with --tmp"
                        : "cannot work in " + directory + ": " + why,
                cause);
    }

    private void delete() {
        for (int attempt = 1; ; attempt++) {
            try (lock) {
                Disk.deleteTree(directory(lockFile));
                Files.deleteIfExists(lockFile);
                return;
            } catch (IOException e) {
                if (attempt == DELETE_ATTEMPTS) {
                    LOG.warn("{} has decrypted data and could not be deleted: {}", directory(lockFile), Disk.reason(e));
                    return;
                }
            }
        }
    }

    /** A second call does nothing. After Ctrl-C it never returns, or the command would report its deleted files as a failure. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        delete();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
