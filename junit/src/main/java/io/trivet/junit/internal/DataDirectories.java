package io.trivet.junit.internal;

import io.trivet.statemachine.disk.Disk;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The temporary directories of clusters. Those of clusters that are never closed are deleted when the JVM exits. */
final class DataDirectories {
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> IN_USE.forEach(DataDirectories::deleteAfterExit)));
    }

    private DataDirectories() {}

    static Path create() {
        try {
            Path directory = Files.createTempDirectory("trivet-data");
            IN_USE.add(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path directory) throws IOException {
        Disk.deleteTree(directory);
        IN_USE.remove(directory);
    }

    /**
     * The nodes run until the JVM has exited, because the host's hooks may use them. So another process deletes their files,
     * once the exit has closed its input.
     */
    private static void deleteAfterExit(Path directory) {
        try {
            new ProcessBuilder("sh", "-c", "read -r line; rm -rf -- \"$0\"", directory.toString()).start();
        } catch (IOException e) {
            deleteOnExit(directory.toFile());
        }
    }

    /** The fallback for systems without a shell. It misses the files that are created after this call. */
    private static void deleteOnExit(File file) {
        file.deleteOnExit();
        File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        if (children != null) {
            Stream.of(children).forEach(DataDirectories::deleteOnExit);
        }
    }
}
