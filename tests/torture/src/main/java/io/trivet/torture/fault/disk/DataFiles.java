package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Corrupts a node's files, or rolls them back to an earlier state. Stateless. */
public final class DataFiles {

    private static final List<String> WITHOUT_DATA = List.of("LOG", "OPTIONS", "IDENTITY");

    private DataFiles() {}

    /** The largest table file or blob file in a directory; empty when there is none. */
    public static Optional<Path> largestTable(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file ->
                            file.toString().endsWith(".sst") || file.toString().endsWith(".blob"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()));
        } catch (IOException e) {
            return Optional.empty(); // a snapshot may be replaced at any time
        }
    }

    /** The files at a path that have data, ordered by name; some of RocksDB's have none. */
    static List<Path> withData(Path path) {
        try (Stream<Path> tree = Files.exists(path) ? Files.walk(path) : Stream.empty()) {
            return tree.filter(
                            file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .filter(file ->
                            WITHOUT_DATA.stream().noneMatch(file.getFileName().toString()::startsWith))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The size of a file without the zeros at its end. */
    public static int usedBytes(Path file) {
        byte[] bytes = Unchecked.get(() -> Files.readAllBytes(file));
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    /** Flips a bit as a disk does: the file keeps its inode and its time. */
    public static void flip(Path file, long position, int bit) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            FileTime time = Files.getLastModifiedTime(file);
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            channel.write(one.put(0, (byte) (one.get(0) ^ (1 << bit))).clear(), position);
            Files.setLastModifiedTime(file, time);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the data directory of a node that does not run. */
    public static void keepCopy(NodeProcess node) {
        try (Stream<Path> tree = Files.walk(node.dataDir())) {
            for (Path path : tree.toList()) {
                Files.copy(
                        path, copy(node).resolve(node.dataDir().relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the data directory with the copy that {@link #keepCopy} made. The node must not run. */
    public static void putBack(NodeProcess node) {
        node.destroyData();
        Unchecked.run(() -> DurableData.keepAll(Files.move(copy(node), node.dataDir())));
    }

    /** Deletes the other members' acknowledged positions from a stopped node. A power failure may do that too. */
    public static void loseAcknowledgedPositions(NodeProcess node) {
        Unchecked.run(() -> Files.deleteIfExists(node.dataDir().resolve("raft/meta/marks")));
    }

    /** Deletes the log, the vote and the snapshots of a node that does not run. */
    static void loseRaft(NodeProcess node) {
        Unchecked.run(() -> LocalCluster.deleteTree(node.dataDir().resolve("raft")));
    }

    private static Path copy(NodeProcess node) {
        return node.dataDir().resolveSibling(node.id() + ".copy");
    }
}
