package io.trivet.torture.it;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Looks for the snapshots of a node in its data folder. */
final class SnapshotFiles {

    private static final String PREFIX = "snapshot_";
    private static final List<String> UNFINISHED = List.of("temp", "store.staging", "store.incoming", "store.outgoing");

    private SnapshotFiles() {}

    /** The log index of the newest snapshot, 0 when there is none. */
    static long newest(NodeProcess node) {
        return newest(node.dataDir());
    }

    static long newest(Path dataDir) {
        try (Stream<Path> files = Files.list(dataDir.resolve("raft/snapshot"))) {
            return files.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith(PREFIX))
                    .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())))
                    .max()
                    .orElse(0);
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }

    /** Waits until each of these nodes has taken so many more snapshots. Its log is cut behind the one before the last. */
    static void awaitMore(List<NodeProcess> nodes, int count) {
        awaitMore(nodes, count, () -> {});
    }

    /** The same, and writes meanwhile. */
    static void awaitMore(List<NodeProcess> nodes, int count, Runnable write) {
        for (int i = 0; i < count; i++) {
            Map<NodeProcess, Long> older =
                    nodes.stream().collect(Collectors.toMap(node -> node, SnapshotFiles::newest));
            older.forEach((node, index) -> Poll.until("a new snapshot of " + node, () -> {
                write.run();
                return newest(node) > index;
            }));
        }
    }

    /** The folder with the store's files in the newest snapshot. */
    static Path newestStore(NodeProcess node) {
        return folder(node).resolve(PREFIX + newest(node)).resolve("store");
    }

    /** The folder of the snapshot that is being received. */
    static Path received(NodeProcess node) {
        return folder(node).resolve("received");
    }

    /** How many bytes there are of the snapshot that is being received, as far as written since an instant. */
    static long unfinishedBytes(NodeProcess node, Instant since) {
        try (Stream<Path> tree = Files.walk(received(node))) {
            return tree.map(Path::toFile)
                    .filter(file -> file.isFile() && file.lastModified() >= since.toEpochMilli())
                    .mapToLong(File::length)
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            return 0; // it is being moved at this moment
        }
    }

    /** What unfinished and superseded snapshots and stores have left in the data folder. */
    static List<Path> leftovers(NodeProcess node) {
        Path newest = folder(node).resolve(PREFIX + newest(node));
        try (Stream<Path> store = Files.list(node.dataDir());
                Stream<Path> snapshots = Files.list(folder(node))) {
            return Stream.concat(
                            store.filter(path ->
                                    UNFINISHED.contains(path.getFileName().toString())),
                            snapshots.filter(path -> !path.equals(newest)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path folder(NodeProcess node) {
        return node.dataDir().resolve("raft").resolve("snapshot");
    }
}
