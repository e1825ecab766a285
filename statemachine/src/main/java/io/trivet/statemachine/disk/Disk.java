package io.trivet.statemachine.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Creates files and directories that are durable, and accessible only to their owner. Stateless. */
public final class Disk {
    private static final boolean POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    private static final Set<PosixFilePermission> OWNERS_FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OWNERS_DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private Disk() {}

    /** Creates a file that only its owner may read and write, 0600. */
    public static FileChannel createFile(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), only(OWNERS_FILE));
    }

    private static FileAttribute<?>[] only(Set<PosixFilePermission> permissions) {
        return POSIX
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
                : new FileAttribute<?>[0];
    }

    /**
     * Restricts a file, or a directory recursively, to its owner. Whatever belongs to another user, or is on a file
     * system without POSIX permissions, stays unchanged.
     */
    public static void makePrivate(Path path) throws IOException {
        restrictToOwner(path);
        if (Files.isDirectory(path)) {
            for (Path child : list(path)) {
                makePrivate(child);
            }
        }
    }

    /** Restricts one file or directory to its owner, not recursively. */
    public static void restrictToOwner(Path path) {
        try {
            Files.setPosixFilePermissions(path, Files.isDirectory(path) ? OWNERS_DIRECTORY : OWNERS_FILE);
        } catch (IOException | UnsupportedOperationException e) {
            return; // another owner, or a file system without permissions
        }
    }

    /** The permissions of a file or directory; empty on a file system without POSIX permissions. */
    public static Set<PosixFilePermission> permissions(Path path) throws IOException {
        return POSIX ? Files.getPosixFilePermissions(path) : Set.of();
    }

    /** Waits until a file's content, or a directory's list of entries, is on disk. */
    public static void sync(Path path) throws IOException {
        StandardOpenOption mode = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        }
    }

    /** Syncs the files of a directory, the directory itself, and its entry in its parent. */
    public static void syncDirectory(Path directory) throws IOException {
        for (Path file : list(directory)) {
            sync(file);
        }
        sync(directory);
        sync(parent(directory));
    }

    /** Renames atomically; when this returns, the new name is on disk. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(parent(to));
    }

    /**
     * Atomically replaces or creates a file. The content is on disk when this returns; until then any old file stays.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(beside);
        try (FileChannel channel = createFile(beside, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        rename(beside, file);
    }

    /**
     * Creates a directory that only its owner may enter, 0700, and its missing parents. Their entries are on disk when
     * this returns.
     */
    public static void makeDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        makeDirectories(parent(directory));
        Files.createDirectories(directory, only(OWNERS_DIRECTORY)); // another node may be making the same parent
        sync(parent(directory));
    }

    /** Like {@link Files#exists}, but throws when the disk fails, where that method returns false. */
    public static boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Whether the disk has failed or is full, which may be transient. Otherwise a path or a permission is wrong. */
    public static boolean hasFailed(IOException e) {
        return !(e instanceof AccessDeniedException
                || e instanceof NoSuchFileException
                || e instanceof FileAlreadyExistsException
                || e instanceof NotDirectoryException
                || OsError.REFUSED.caused(e));
    }

    public static Path parent(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null ? path.toAbsolutePath() : parent;
    }

    /** The entries of a directory, sorted by name. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Why something failed, for the end of a sentence that names the file: some exceptions say nothing but its name. */
    public static String reason(IOException e) {
        return switch (e) {
            case NoSuchFileException _ -> "there is no such file or directory";
            case FileAlreadyExistsException _ -> "it exists already";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException failure when failure.getReason() != null -> failure.getReason();
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }

    /** Deletes a directory recursively, if it exists. */
    public static void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (UncheckedIOException e) { // from the walk, as when another process deletes there too
            throw e.getCause();
        }
    }

    /**
     * Whether a call has failed for lack of space or quota. This matches the C library's English text, so the launcher
     * must turn translations off.
     */
    public static boolean isFull(IOException e) {
        return OsError.FULL.caused(e);
    }

    /** Whether the disk or its file system says that something is corrupt, as for a bad sector. No other error proves that. */
    public static boolean isUnreadable(Exception e) {
        return OsError.CORRUPT.caused(e);
    }
}
