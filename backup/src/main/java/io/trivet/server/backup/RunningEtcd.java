package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.CRC32C;

/** Detects whether an etcd is using a file. Takes no lock, because that could keep etcd from starting. Stateless. */
final class RunningEtcd {
    /** The two meta pages, at the largest page size. Each commit changes one, and no page is reused before a commit. */
    private static final int HEAD_BYTES = 128 << 10;

    private RunningEtcd() {}

    /** A checksum that changes whenever etcd commits. */
    static long state(Path file) throws IOException {
        CRC32C checksum = new CRC32C();
        try (InputStream in = Files.newInputStream(file)) {
            checksum.update(in.readNBytes(HEAD_BYTES));
        }
        return checksum.getValue();
    }

    /**
     * Fails if an etcd is using the file.
     *
     * @param state the file's {@link #state} before it was read
     */
    static void requireNone(Path file, long state) throws IOException, BackupException {
        if (isLocked(file) || state(file) != state) {
            throw Kind.NOT_A_BACKUP.because(
                    file + " belongs to a running etcd; stop that, or use etcdctl snapshot save or trivet migrate");
        }
    }

    /** bbolt holds a flock, which Java's locks do not see. Linux lists it, unless its process is in another container. */
    private static boolean isLocked(Path file) {
        try {
            long device = (Long) Files.getAttribute(file, "unix:dev");
            long inode = (Long) Files.getAttribute(file, "unix:ino");
            long major = (device >> 8) & 0xFFF;
            long minor = (device & 0xFF) | ((device >> 12) & 0xFFF00);
            String name = String.format(Locale.ROOT, " %02x:%02x:%d ", major, minor, inode);
            return Files.readAllLines(Path.of("/proc/locks")).stream()
                    .anyMatch(lock -> lock.contains(" FLOCK ") && lock.contains(" WRITE ") && lock.contains(name));
        } catch (IOException | UnsupportedOperationException e) { // on other systems, only a change reveals it
            return false;
        }
    }
}
