package io.trivet.torture.cluster;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.FileVisitor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/** The disk space that the files in a directory take. A file with several names counts once. */
public final class DiskUse {

    private DiskUse() {}

    /** The total size of all files below a directory. Other processes may write to it meanwhile. */
    public static long bytes(Path directory) {
        Map<Object, Long> sizes = new HashMap<>();
        FileVisitor<Path> visitor = new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                Object identity = attributes.fileKey();
                sizes.put(identity == null ? file : identity, attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE; // it was deleted
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, IOException failure) {
                return FileVisitResult.CONTINUE; // it has changed, or was deleted
            }
        };
        Unchecked.run(() -> Files.walkFileTree(directory, visitor));
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
