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
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private temporary directory, which may hold unencrypted data. The owning process locks a file in it, so that after
 * kill -9 the next process can detect that the directory is abandoned, and delete it. Thread-safe.
 */
public final class WorkDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkDirectory.class);
    private static final String PREFIX = ".trivet-archive-";
    private static final String LOCK = "lock";

    /** Deletion is retried because, after Ctrl-C, a store may still be creating and deleting files in the directory. */
    private static final int DELETE_ATTEMPTS = 20;

    /**
     * The directories of this process. It must not open their lock files again: closing any descriptor of a file
     * releases its lock.
     */
    private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final UserPrincipal owner;
    private FileChannel lock;
    private long files;

    private WorkDirectory(Path path) throws IOException {
        this.path = path;
        this.owner = Files.getOwner(path);
        this.lock = lock(path);
    }

    /** Creates the lock file, which gets its final name only after it is locked. */
    private static FileChannel lock(Path directory) throws IOException {
        Path unlocked = directory.resolve("unlocked");
        FileChannel lock = Disk.createFile(unlocked, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            lock.lock();
            Files.move(unlocked, directory.resolve(LOCK));
            return lock;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * The parent directory when {@code --tmp} is not given. The default is not {@code /tmp}, which is often in memory.
     */
    public static Path defaultParent() {
        String variable = System.getenv().getOrDefault("TMPDIR", "");
        return Path.of(variable.isBlank() ? "/var/tmp" : variable);
    }

    /** @param parent an existing directory */
    public static WorkDirectory create(Path parent) throws ArchiveException {
        try {
            Path path = Files.createTempDirectory(parent.toRealPath(), PREFIX);
            OWN.add(path);
            WorkDirectory work = new WorkDirectory(path);
            work.deleteAbandoned();
            return work;
        } catch (IOException e) {
            throw new ArchiveException(
                    Disk.hasFailed(e) ? ExitCode.STORAGE : ExitCode.CONFIGURATION,
                    "cannot create a temporary directory in " + parent + ": " + Disk.reason(e)
                            + "; choose another with --tmp",
                    e);
        }
    }

    private void deleteAbandoned() throws IOException {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(Disk.parent(path), PREFIX + "*")) {
            for (Path other : others) {
                try {
                    if (!OWN.contains(other) && hasSameOwner(other)) {
                        deleteIfUnlocked(other);
                    }
                } catch (IOException e) {
                    LOG.debug("{} stays: {}", other, Disk.reason(e));
                }
            }
        }
    }

    private boolean hasSameOwner(Path directory) throws IOException {
        return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(directory).equals(owner);
    }

    private static void deleteIfUnlocked(Path directory) throws IOException {
        try (FileChannel lock = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
            if (lock.tryLock() != null) {
                delete(directory);
            }
        }
    }

    /** Deletes the lock file last, so that a later process can finish an interrupted deletion. */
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

    /**
     * Returns an unused path. Recreates the directory and its lock file if a cleaner of temporary files has removed
     * them.
     */
    public synchronized Path newFile() throws IOException {
        if (lock.isOpen()) {
            Disk.makeDirectories(path);
            if (!hasSameOwner(path)) {
                throw new IOException(path + " was replaced by another user; choose a private directory with --tmp");
            } else if (Files.notExists(path.resolve(LOCK))) {
                FileChannel removed = lock;
                lock = lock(path);
                removed.close();
            }
        }
        return path.resolve(Long.toString(++files));
    }

    @Override
    public synchronized void close() {
        FileChannel held = lock;
        try (held) {
            for (int attempt = 1; hasSameOwner(path); attempt++) {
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
