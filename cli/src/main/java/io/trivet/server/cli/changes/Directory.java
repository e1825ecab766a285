package io.trivet.server.cli.changes;

import com.google.common.base.Utf8;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The files of a directory, as the records of a prefix. A file that cannot become a record refuses the whole directory: if it were
 * skipped, {@code --prune} would delete its record.
 */
final class Directory implements Iterable<Entry> {
    private static final String BYTES_TYPE = "application/octet-stream";
    private static final Path GIT = Path.of(".git");

    /** Where {@code trivet mirror} keeps its state. Its files may be edited and applied. */
    private static final Path MIRROR_STATE = Path.of(".trivet-mirror");

    private final Path top;
    private final String prefix;
    private final int topLength;

    /** The real path of each key's file. */
    private final SortedMap<String, Path> files = new TreeMap<>(Change::order);

    private Directory(Path top, String prefix) {
        this.top = top;
        this.prefix = prefix;
        topLength = name(top).length();
    }

    /** Finds and checks all files, and reads none yet. */
    static Directory scan(Path path, String prefix) {
        if (path.toString().isEmpty()) { // Java would take the working directory
            throw new RefusedException(ExitCode.CONFIGURATION, "DIR is empty; is a shell variable unset?");
        }
        try {
            Path top = path.toRealPath();
            if (!Files.isDirectory(top)) {
                throw refusal(path, "is no directory; write one file with: trivet put KEY @FILE");
            }
            Directory directory = new Directory(top, prefix);
            Files.walkFileTree(top, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, directory.new Scan());
            return directory;
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /** Whether a content type is one of the two that files get, and so was not chosen by a user. */
    static boolean isDefault(String contentType) {
        return contentType.equals(RecordCommand.TEXT_TYPE) || contentType.equals(BYTES_TYPE);
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /** Reads one file at a time, in the order of the keys. */
    @Override
    public Iterator<Entry> iterator() {
        return files.entrySet().stream().map(Directory::read).iterator();
    }

    private static Entry read(Map.Entry<String, Path> file) {
        try (InputStream in = Files.newInputStream(file.getValue())) {
            byte[] value = in.readNBytes(Plan.MAX_VALUE_BYTES + 1); // it may have grown
            Plan.checkValue(file.getKey(), value.length);
            return new Entry(
                    file.getKey(), value, Utf8.isWellFormed(value) ? RecordCommand.TEXT_TYPE : BYTES_TYPE, false);
        } catch (IOException e) {
            throw unreadable(file.getValue(), e);
        }
    }

    /** Decodes a path as UTF-8, in any locale. A directory's ends with a slash. */
    private static String name(Path path) {
        return path.toUri().getPath();
    }

    private static RefusedException unreadable(Path path, IOException e) {
        return refusal(
                path,
                e instanceof FileSystemLoopException
                        ? "is a link to a directory that contains it"
                        : "cannot be read: " + Disk.reason(e));
    }

    private static RefusedException refusal(Path path, String why) {
        return new RefusedException(ExitCode.CONFIGURATION, Text.line(path.toString()) + " " + why);
    }

    private final class Scan extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
            if (isSkipped(directory)) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            checkInside(directory, directory.toRealPath());
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            if (isSkipped(file)) {
                return FileVisitResult.CONTINUE;
            }
            String name = name(file).substring(topLength);
            if (!attributes.isRegularFile()) {
                throw refusal(file, attributes.isSymbolicLink() ? "is a broken link" : "is no regular file");
            } else if (name.indexOf('\uFFFD') >= 0) {
                throw refusal(file, "has a name that is not UTF-8; rename it");
            }
            Path real = file.toRealPath();
            checkInside(file, real);
            Plan.checkValue(prefix + name, attributes.size());
            files.put(prefix + name, real);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) {
            if (isSkipped(file)) {
                return FileVisitResult.CONTINUE;
            }
            throw unreadable(file, e);
        }

        /** A Kubernetes volume has its files in a directory such as {@code ..2026_01_31}, and links to them through {@code ..data}. */
        private boolean isSkipped(Path path) {
            return !path.equals(top)
                    && (path.endsWith(GIT)
                            || path.endsWith(MIRROR_STATE)
                            || (String.valueOf(path.getFileName()).startsWith("..")
                                    && Files.isSymbolicLink(path.resolveSibling("..data"))));
        }

        /** A link in a repository must not publish the secrets of the machine that deploys it. Git's own files may have credentials. */
        private void checkInside(Path path, Path real) {
            boolean isInside = real.startsWith(top);
            for (Path part : top.relativize(real)) {
                isInside &= !part.equals(GIT);
            }
            if (!isInside) {
                throw refusal(
                        path,
                        "is a link to " + Text.line(real.toString())
                                + ", which is outside the directory or in .git; if it is to be stored, copy it");
            }
        }
    }
}
