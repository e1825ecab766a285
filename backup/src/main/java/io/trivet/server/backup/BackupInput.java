package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.disk.Disk;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The backup file named on a command line. A backup is read more than once, so input from a pipe is copied to a
 * temporary file.
 */
public final class BackupInput implements AutoCloseable {
    private final Path file;
    private final Path temporary;
    private final boolean isCopy;

    private BackupInput(Path file, Path temporary, boolean isCopy) {
        this.file = file;
        this.temporary = temporary;
        this.isCopy = isCopy;
    }

    /**
     * @param named the file, or {@code -} for standard input
     * @param temporary the directory for temporary files; null for the file's own directory, or the system's in case of
     *     a pipe
     */
    public static BackupInput open(Path named, @Nullable Path temporary, InputStream standardInput)
            throws BackupException {
        boolean isStandardInput = named.toString().equals("-");
        if (!isStandardInput && (Files.isRegularFile(named) || Files.isDirectory(named) || !Files.isReadable(named))) {
            return new BackupInput(named, temporary == null ? Disk.parent(named) : temporary, false);
        }
        Path directory = temporary == null
                ? Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")))
                : temporary;
        BackupInput input = null;
        try (InputStream in =
                new BufferedInputStream(isStandardInput ? standardInput : new FileInputStream(named.toFile()))) {
            input = new BackupInput(Files.createTempFile(directory, "from-pipe-", ""), directory, true);
            input.file.toFile().deleteOnExit();
            input.fill(in);
            return input;
        } catch (IOException e) {
            if (input != null) {
                input.close();
            }
            throw Kind.DISK.failed("cannot keep what comes from " + named + " in " + directory, e);
        }
    }

    /**
     * Copies the input. Unless it is a backup, only its head is copied: it may be endless, and the head is enough to
     * reject it.
     */
    private void fill(InputStream in) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            byte[] head = in.readNBytes(FileKind.HEAD_BYTES);
            out.write(head);
            if (Set.of(FileKind.TRIVET, FileKind.ETCD).contains(FileKind.of(head))) {
                in.transferTo(out);
            }
        }
    }

    public Path file() {
        return file;
    }

    /** An existing directory to which the backup's store can be extracted. */
    public Path temporary() {
        return temporary;
    }

    @Override
    public void close() {
        if (isCopy) {
            TemporaryFiles.delete(file);
        }
    }
}
