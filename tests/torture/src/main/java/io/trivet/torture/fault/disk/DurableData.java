package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NativeLibrary;
import io.trivet.torture.cluster.Preload;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;

/**
 * Reduces the nodes' data directories to what a power loss would leave, based on what {@code powerloss.c} has recorded.
 * This takes POSIX literally:
 *
 * <ul>
 *   <li>A file keeps the bytes that it had when its last {@code fsync} or {@code fdatasync} began; none if it never was
 *       synced.
 *   <li>A directory keeps the names that it had when its last {@code fsync} began, each for the file that it named
 *       then; none if it never was synced. The name of the data directory itself stays.
 * </ul>
 *
 * <p>Nothing else makes anything durable: neither time, nor a sync of another file, nor {@code sync_file_range}. Not
 * covered: pages that reach the disk torn or out of order, writes through {@code mmap} or {@code O_SYNC}, and writes in
 * place by anything but {@code pwrite}. Safe for use by many threads; the node must not run.
 */
public final class DurableData implements Preload {
    private static final NativeLibrary LIBRARY = new NativeLibrary("powerloss");

    /** Why a power loss cannot be simulated here, in one sentence; empty when it can. */
    public static Optional<String> missing() {
        return LIBRARY.missing();
    }

    @Override
    public Path library() {
        return LIBRARY.file();
    }

    @Override
    public Map<String, String> environment(Path dataDir) {
        Path data = dataDir.toAbsolutePath().normalize();
        return Map.of(
                "TRIVET_DATA", data.toString(), "TRIVET_DURABLE", notes(data).toString());
    }

    /**
     * Changes the data directory to what a power loss would leave.
     *
     * @throws IllegalStateException when a file has shrunk since its last sync, which is not covered
     */
    public static void losePower(Path dataDir) {
        Path data = dataDir.toAbsolutePath().normalize();
        Path left = data.resolveSibling(data.getFileName() + ".left");
        try {
            if (Files.exists(data)) {
                new Notes(notes(data)).restore(key(data), left);
                LocalCluster.deleteTree(data);
                Files.move(left, data);
            }
            LocalCluster.deleteTree(notes(data));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Treats everything that is now in the data directory as durable, as after a power loss. */
    public static void keepAll(Path dataDir) throws IOException {
        LocalCluster.deleteTree(notes(dataDir.toAbsolutePath().normalize()));
    }

    private static Path notes(Path data) {
        return data.resolveSibling(data.getFileName() + ".durable");
    }

    /** The library's name for a file or directory: the inode, and the time of birth in seconds. */
    private static String key(Path path) {
        return Tool.system("stat", "--format=%i-%.9W", path.toString()).trim();
    }

    private record Notes(Path directory) {

        void restore(String key, Path target) throws IOException {
            Files.createDirectory(target);
            Path entries = directory.resolve("folders").resolve(key);
            if (!Files.exists(entries)) {
                return;
            }
            for (String line : Files.readAllLines(entries)) {
                String[] entry = line.split(" ", 3);
                if (entry[1].equals("d")) {
                    restore(entry[0], target.resolve(entry[2]));
                } else {
                    restoreFile(entry[0], target.resolve(entry[2]));
                }
            }
        }

        private void restoreFile(String key, Path target) throws IOException {
            Path kept = directory.resolve("files").resolve(key);
            if (!Files.exists(kept)) {
                return; // deleted while the directory was synced
            }
            Files.createLink(target, kept);
            Path note = directory.resolve("sizes").resolve(key);
            String size = Files.exists(note) ? Files.readString(note) : "";
            long durable = size.isEmpty() ? 0 : Long.parseLong(size); // a kill may leave a note that was only created
            try (FileChannel file = FileChannel.open(target, StandardOpenOption.WRITE)) {
                if (file.size() < durable) {
                    throw new IllegalStateException(
                            target + " had " + durable + " bytes when it was synced, and has " + file.size());
                }
                file.truncate(durable);
                putBack(directory.resolve("replaced").resolve(key), file);
            }
        }

        /** Restores what was overwritten since the last sync, beginning with the last write. */
        private static void putBack(Path note, FileChannel file) throws IOException {
            if (!Files.exists(note)) {
                return;
            }
            ByteBuffer writes = ByteBuffer.wrap(Files.readAllBytes(note)).order(ByteOrder.nativeOrder());
            Deque<ByteBuffer> replaced = new ArrayDeque<>();
            Deque<Long> positions = new ArrayDeque<>();
            while (writes.remaining() >= 2 * Long.BYTES) {
                long position = writes.getLong();
                int length = Math.toIntExact(writes.getLong());
                if (length > writes.remaining()) {
                    break; // the process was killed before it overwrote this
                }
                positions.push(position);
                replaced.push(writes.slice(writes.position(), length));
                writes.position(writes.position() + length);
            }
            while (!replaced.isEmpty()) {
                ByteBuffer bytes = replaced.pop();
                long position = positions.pop();
                bytes.limit((int) Math.max(0, Math.min(bytes.limit(), file.size() - position)));
                while (bytes.hasRemaining()) {
                    file.write(bytes, position + bytes.position());
                }
            }
        }
    }
}
