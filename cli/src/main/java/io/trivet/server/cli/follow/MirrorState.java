package io.trivet.server.cli.follow;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.trivet.client.Keys;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a mirror must know after a restart, in a hidden directory beside its files. It is locked while it is open. Not thread-safe. */
final class MirrorState implements AutoCloseable {
    static final String NAME = ".trivet-mirror";

    private final String prefix;
    private final Path directory;
    private final Path lockFile;

    /** The prefix, and then the entries, each followed by a NUL. */
    private final Path ownFile;

    /** Exists from before a change of the files until the user's command has succeeded for it. */
    private final Path changedFile;

    /** The cluster incarnation whose records the files have. */
    private final Path sourceFile;

    private final FileChannel lock;
    private final @Nullable Object lockIdentity;
    private Set<String> own = Set.of();

    /** The directory is that of another mirror. */
    static final class TakenException extends IOException {
        TakenException(String message) {
            super(message);
        }
    }

    MirrorState(Path root, String prefix) throws IOException {
        this.prefix = prefix;
        directory = root.resolve(NAME);
        lockFile = directory.resolve("lock");
        ownFile = directory.resolve("own");
        changedFile = directory.resolve("changed");
        sourceFile = directory.resolve("source");
        if (Files.isSymbolicLink(directory)) {
            throw new TakenException(directory + " is a symbolic link; delete it");
        }
        Disk.makeDirectories(directory);
        lock = Disk.createFile(lockFile, CREATE, WRITE, NOFOLLOW_LINKS);
        try {
            if (!tryLock()) {
                throw new TakenException("another mirror is using " + root);
            }
            lockIdentity = identity(lockFile);
            load(root);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private boolean tryLock() throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    private void load(Path root) throws IOException {
        if (Disk.exists(ownFile)) {
            List<String> fields = List.of(Keys.of(Files.readAllBytes(ownFile)).split("\0", -1));
            if (!fields.getFirst().equals(prefix)) {
                throw new TakenException(root + " is the mirror of " + Text.line(fields.getFirst())
                        + "; give each prefix a directory of its own");
            }
            own = Set.copyOf(
                    fields.stream().skip(1).filter(entry -> !entry.isEmpty()).toList());
        }
    }

    /** Whether it was deleted, so that it excludes no other mirror. */
    boolean isGone() throws IOException {
        return !Disk.exists(lockFile) || !Objects.equals(lockIdentity, identity(lockFile));
    }

    private static @Nullable Object identity(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** The files that the mirror may have created, and its directories with a final slash. They are relative to its root. */
    Set<String> own() {
        return own;
    }

    /** Replaces {@link #own}. It is on disk when this returns. */
    void setOwn(Set<String> entries) throws IOException {
        if (!entries.equals(own)) {
            StringBuilder text = new StringBuilder(prefix).append('\0');
            new TreeSet<>(entries).forEach(entry -> text.append(entry).append('\0'));
            Disk.replace(ownFile, Keys.bytes(text.toString()));
            own = Set.copyOf(entries);
        }
    }

    /** The cluster incarnation whose records the files have; empty if it is unknown. */
    String source() throws IOException {
        return Disk.exists(sourceFile) ? Keys.of(Files.readAllBytes(sourceFile)) : "";
    }

    void setSource(String incarnation) throws IOException {
        if (!incarnation.equals(source())) {
            Disk.replace(sourceFile, Keys.bytes(incarnation));
        }
    }

    boolean hasChanged() throws IOException {
        return Disk.exists(changedFile);
    }

    void setChanged(boolean hasChanged) throws IOException {
        if (hasChanged) {
            Disk.createFile(changedFile, CREATE, WRITE, NOFOLLOW_LINKS).close();
        } else {
            Files.deleteIfExists(changedFile);
        }
    }

    /** The directory for new files. It is on the same file system as their places, and a program that reads those does not see it. */
    Path staging() {
        return directory.resolve("new");
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
