package io.trivet.server.directory;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The content of a node's data directory, and how to move it aside. The directory may be the root of a volume: then it
 * contains more than the node's files, and cannot be renamed.
 */
public final class DirectoryContent {

    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private DirectoryContent() {}

    /**
     * All files except the lock and those that do not belong to the node: {@code lost+found}, hidden files of file
     * systems and desktops, such as {@code .snapshot} and {@code .DS_Store}, and what was moved aside.
     */
    public static List<Path> of(Path root) throws IOException {
        return Disk.list(root).stream().filter(path -> isOfNode(root, path)).toList();
    }

    private static boolean isOfNode(Path root, Path path) {
        String name = path.getFileName().toString();
        return !path.equals(DataFiles.lock(root))
                && !name.equals("lost+found")
                && !name.startsWith(".")
                && !name.startsWith(DataFiles.ASIDE)
                && !path.equals(DataFiles.partialAside(root));
    }

    /**
     * Renames a data directory. If that is not possible, moves its content into a subdirectory: it may be a mount point
     * or a symbolic link, or its parent may belong to another user.
     *
     * @return the new place, on disk when this returns
     */
    static Path moveAside(Path root) throws IOException {
        Path beside = free(Disk.parent(root), root.getFileName() + "." + DataFiles.ASIDE);
        if (Files.isSymbolicLink(root) || !isRenamed(root, beside)) {
            return moveInside(root);
        }
        Disk.sync(Disk.parent(beside));
        return beside;
    }

    private static boolean isRenamed(Path from, Path to) {
        try {
            RestoreMarker.create(DataFiles.restoreMarkerBeside(from));
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a crash has interrupted {@link #moveInside}. */
    static boolean isHalfMoved(Path root) {
        return Files.exists(DataFiles.identity(DataFiles.partialAside(root)));
    }

    /**
     * Moves the content into a subdirectory. node.json goes first: without it no node starts here, and
     * {@link #isHalfMoved} is true until everything is moved.
     */
    static Path moveInside(Path root) throws IOException {
        Path part = DataFiles.partialAside(root);
        RestoreMarker.create(DataFiles.restoreMarkerInside(root));
        List<Path> content = new ArrayList<>(of(root));
        content.sort(Comparator.comparing(path -> !path.equals(DataFiles.identity(root))));
        moveAll(content, part, () -> {});
        return nameAside(root, part);
    }

    /** Moves files into a directory beside them, in their order. Each move is on disk before the next one begins. */
    static void moveAll(List<Path> paths, Path part, Runnable afterEach) throws IOException {
        Disk.makeDirectories(part);
        for (Path path : paths) {
            Disk.rename(path, part.resolve(path.getFileName()));
            Disk.sync(Disk.parent(path));
            afterEach.run();
        }
    }

    /** Gives the directory that the files were moved into its final name, and returns that. */
    static Path nameAside(Path root, Path part) throws IOException {
        Path aside = freeAside(root);
        Disk.rename(part, aside);
        return aside;
    }

    /** An unused name for a subdirectory that receives what is moved aside. */
    static Path freeAside(Path root) {
        return free(root, DataFiles.ASIDE);
    }

    static boolean isAside(Path root, Path path) {
        return root.equals(path.getParent()) && path.getFileName().toString().startsWith(DataFiles.ASIDE);
    }

    /** The data directories that were moved aside from a path, beside it or in it, oldest first. */
    public static List<Path> asides(Path root) throws IOException {
        List<Path> found = new ArrayList<>(named(root, DataFiles.ASIDE));
        found.addAll(named(Disk.parent(root), root.getFileName() + "." + DataFiles.ASIDE));
        found.sort(
                Comparator.comparing(path -> path.getFileName().toString().replaceFirst(".*" + DataFiles.ASIDE, "")));
        return found;
    }

    /** The paths that {@link #free} has named. The directory may not exist, or belong to another user. */
    private static List<Path> named(Path directory, String prefix) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(prefix) + "[0-9]{8}T[0-9]{6}Z(-[0-9]+)?");
        return Files.isDirectory(directory) && Files.isReadable(directory)
                ? Disk.list(directory).stream()
                        .filter(path ->
                                name.matcher(path.getFileName().toString()).matches())
                        .toList()
                : List.of();
    }

    /** An unused name that ends with the time, followed by a number if that one is taken. */
    private static Path free(Path directory, String prefix) {
        String name = prefix + DATE.format(Instant.now());
        Path free = directory.resolve(name);
        for (int n = 2; Files.exists(free); n++) {
            free = directory.resolve(name + "-" + n);
        }
        return free;
    }
}
