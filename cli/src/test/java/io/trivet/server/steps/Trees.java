package io.trivet.server.steps;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Directories that do not change meanwhile. Uses no channels, which an interrupt of a node's thread would close. */
final class Trees {
    private Trees() {}

    static List<Path> list(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.sorted().toList();
        }
    }

    static Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** Keeps hard links, as between a store and its snapshot. */
    static Path copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        Map<Object, Path> copies = new HashMap<>();
        for (Path path : list(from)) {
            Path copy = to.resolve(from.relativize(path));
            Path first = copies.putIfAbsent(inode(path), copy);
            if (first == null) {
                Files.copy(path, copy);
            } else {
                Files.createLink(copy, first);
            }
        }
        return to;
    }

    /** Equal for directories with the same names and content. */
    static Map<Path, Long> checksums(Path root) throws IOException {
        Map<Path, Long> checksums = new TreeMap<>();
        for (Path path : list(root)) {
            CRC32C checksum = new CRC32C();
            if (Files.isRegularFile(path)) {
                try (InputStream in = new FileInputStream(path.toFile())) {
                    checksum.update(in.readAllBytes());
                }
            }
            checksums.put(root.relativize(path), checksum.getValue());
        }
        return checksums;
    }
}
