package io.trivet.server.raft.storage;

import io.trivet.server.directory.DataFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sums the files of a node's store, log, snapshots and backup, while they change. Hard links count once. */
final class OwnFiles extends SimpleFileVisitor<Path> {
    private final Set<Object> seen = new HashSet<>();
    private long bytes;

    private OwnFiles() {}

    /** @param root the data directory */
    static long bytes(Path root) {
        OwnFiles files = new OwnFiles();
        try {
            for (Path directory : DataFiles.data(root)) {
                Files.walkFileTree(directory, files);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files.bytes;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        bytes += seen.add(Objects.requireNonNullElse(attributes.fileKey(), file)) ? attributes.size() : 0;
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
        return FileVisitResult.CONTINUE; // it does not exist, or was deleted meanwhile
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) {
        return FileVisitResult.CONTINUE;
    }
}
