package io.trivet.server.archive;

import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private temporary directory, which may hold unencrypted data. Its process locks a file in it. So after kill -9, the next process can
 * tell that it is abandoned, and deletes it. Thread-safe.
 */
public final class WorkDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkDirectory.class);
    private static final String PREFIX = ".trivet-archive-";
    private static final String LOCK = "lock";

    /** At Ctrl-C, a store still creates and deletes files in it. */
    private static final int DELETE_ATTEMPTS = 20;

    /** This process must not open their locks again: closing any descriptor of a file releases its lock. */
    private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lock;
    private final AtomicLong files = new AtomicLong();

    private WorkDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /** Where it is without {@code --tmp}. {@code /tmp} is often in memory. */
    public static Path defaultParent() {
        String variable = System.getenv().getOrDefault("TMPDIR", "");
        return Path.of(variable.isBlank() ? "/var/tmp" : variable);
    }

    /** @param parent an existing directory */
    public static WorkDirectory create(Path parent) throws ArchiveException {
        try {
            Path path = Files.createTempDirectory(parent.toRealPath(), PREFIX);
            OWN.add(path);
            FileChannel lock =
                    Disk.createFile(path.resolve("unlocked"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            lock.lock();
            Files.move(path.resolve("unlocked"), path.resolve(LOCK));
            deleteAbandoned(path);
            return new WorkDirectory(path, lock);
        } catch (IOException e) {
            throw new ArchiveException(
                    Disk.hasFailed(e) ? ExitCode.STORAGE : ExitCode.CONFIGURATION,
                    "cannot create a temporary directory in " + parent + ": " + Disk.reason(e)
                            + "; choose another with --tmp",
                    e);
        }
    }

    private static void deleteAbandoned(Path own) throws IOException {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(Disk.parent(own), PREFIX + "*")) {
            for (Path other : others) {
                try {
                    if (!OWN.contains(other)
                            && Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                            && Files.getOwner(other).equals(Files.getOwner(own))) {
                        deleteIfUnlocked(other);
                    }
                } catch (IOException e) {
                    LOG.debug("{} stays: {}", other, Disk.reason(e));
                }
            }
        }
    }

    private static void deleteIfUnlocked(Path directory) throws IOException {
        try (FileChannel lock = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
            if (lock.tryLock() != null) {
                delete(directory);
            }
        }
    }

    /** The lock goes last, so that an interrupted deletion is finished later. */
    private static void delete(Path directory) throws IOException {
        for (Path child : Disk.list(directory)) {
            if (!child.endsWith(LOCK)) {
                Disk.deleteTree(child);
            }
        }
        Disk.deleteTree(directory);
    }

    public Path path() {
        return path;
    }

    /** A name that is not in use. The directory is created again if a cleaner of old files has removed it. */
    public Path newFile() throws IOException {
        if (lock.isOpen() && Files.notExists(path)) {
            Disk.makeFolders(path);
        }
        return path.resolve(Long.toString(files.incrementAndGet()));
    }

    @Override
    public void close() {
        try (lock) {
            for (int attempt = 1; Files.exists(path); attempt++) {
                try {
                    delete(path);
                } catch (DirectoryNotEmptyException | NoSuchFileException e) {
                    if (attempt == DELETE_ATTEMPTS) {
                        throw e;
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", path, Disk.reason(e));
        }
        OWN.remove(path);
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
