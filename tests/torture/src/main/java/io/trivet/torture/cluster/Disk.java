package io.trivet.torture.cluster;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A small file system in memory, mounted for the data of one node. It can be filled instantly, by shrinking it to its
 * current content. The content is lost when it is unmounted.
 */
public final class Disk {

    private static final Path MOUNTS = Path.of("/proc/self/mounts");
    private static final String ROOMY = "2g";

    /**
     * To simulate a power loss, each file that was ever synced is kept, with a note. 10,000 inodes would last only four
     * minutes.
     */
    private static final int INODES = 1_000_000;

    private static final int FEW_INODES = 10_000;
    private static final String INODE_TAKERS = ".inodes";
    private static final int ATTEMPTS = 50;
    private static final int SLACK_KIB = 64;

    private final Path mount;

    private Disk(Path mount) {
        this.mount = mount;
    }

    /** Why there can be no such file system; empty when there can. This tries to mount one. */
    static Optional<String> missing() {
        if (!Tool.installed("mount")) {
            return Optional.of("there is no `mount` on the path");
        }
        try {
            Path directory = Files.createTempDirectory("trivet-disk");
            try {
                Disk trial = mount(directory);
                trial.fill();
                trial.unmount();
                return Optional.empty();
            } finally {
                Files.delete(directory);
            }
        } catch (IOException | RuntimeException e) {
            return Optional.of("no small file system can be mounted: " + e.getMessage());
        }
    }

    /** Creates a directory, and mounts an empty file system on it. */
    static Disk mount(Path directory) {
        Unchecked.run(() -> Files.createDirectories(directory));
        Tool.system(
                "mount", "-t", "tmpfs", "-o", "size=" + ROOMY + ",nr_inodes=" + INODES, "trivet", directory.toString());
        return new Disk(directory);
    }

    /** Unmounts everything that is mounted below a directory, such as by a process that was killed. */
    static void unmountBelow(Path directory) throws IOException {
        Files.readAllLines(MOUNTS).stream()
                .map(line -> line.split(" ", -1)[1])
                .filter(mounted -> Path.of(mounted).startsWith(directory))
                .forEach(mounted -> Tool.system("umount", "--lazy", mounted));
    }

    /**
     * Leaves no free space.
     *
     * @throws IllegalStateException when the node writes faster than the file system can be shrunk
     */
    public void fill() {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            long kib = usedKib() + (long) SLACK_KIB * attempt / 2;
            if (resize(kib + "k").exitCode() == 0) {
                return;
            }
        }
        throw new IllegalStateException(mount + " fills faster than it can be shrunk");
    }

    /** Shrinks the file system so that the given space stays free. */
    public void leave(int mebibytes) {
        resize(usedKib() + ((long) mebibytes << 10) + "k").checked();
    }

    /** Restores the file system's full size. */
    public void free() {
        resize(ROOMY).checked();
    }

    /** Writes a file that takes all free space, to the last byte. */
    public void fillWith(Path file) throws IOException {
        Files.write(file, new byte[Math.toIntExact(mount.toFile().getUsableSpace())]);
    }

    /** Creates empty files until there is no free inode. */
    public void takeInodes() {
        remount("nr_inodes=" + FEW_INODES).checked();
        try {
            Path directory = Files.createDirectory(mount.resolve(INODE_TAKERS));
            for (int i = 0; i < FEW_INODES; i++) {
                Files.createFile(directory.resolve(Integer.toString(i)));
            }
        } catch (IOException e) {
            return; // none is left
        }
        throw new IllegalStateException(mount + " does not limit its inodes");
    }

    /** Deletes the files of {@link #takeInodes}. */
    public void freeInodes() {
        Unchecked.run(() -> LocalCluster.deleteTree(mount.resolve(INODE_TAKERS)));
    }

    /** Unmounts the file system. Processes can still use files that they have open. */
    void unmount() {
        Tool.system("umount", "--lazy", mount.toString());
    }

    private Tool resize(String size) {
        return remount("size=" + size);
    }

    private Tool remount(String option) {
        return Tool.run(Tool.SHORT, Map.of(), List.of("mount", "-o", "remount," + option, mount.toString()));
    }

    private long usedKib() {
        FileStore store = Unchecked.get(() -> Files.getFileStore(mount));
        return Unchecked.get(() -> store.getTotalSpace() - store.getUnallocatedSpace()) / 1024;
    }
}
