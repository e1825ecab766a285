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

/** The temporary directories of clusters. Those of clusters that are never closed go when the JVM exits. */
final class DataDirectories {
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> IN_USE.forEach(directory -> deleteOnExit(directory.toFile()))));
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

    /** That happens after all hooks, so those of the host can still use the cluster. */
    private static void deleteOnExit(File file) {
        file.deleteOnExit();
        File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        if (children != null) {
            Stream.of(children).forEach(DataDirectories::deleteOnExit);
        }
    }
}
