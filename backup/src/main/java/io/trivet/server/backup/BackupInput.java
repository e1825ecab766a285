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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file that a command line names. A backup is read more than once, so what comes through a pipe is kept in a temporary file. */
public final class BackupInput implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupInput.class);

    private final Path file;
    private final Path temporary;
    private final boolean isCopy;

    private BackupInput(Path file, Path temporary, boolean isCopy) {
        this.file = file;
        this.temporary = temporary;
        this.isCopy = isCopy;
    }

    /**
     * @param named {@code -} for standard input
     * @param temporary null for the directory of the file, or for a pipe that of the system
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

    /** What is no backup may have no end, and its beginning is enough to say so. */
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

    /** An existing directory for the store of the backup. */
    public Path temporary() {
        return temporary;
    }

    @Override
    public void close() {
        try {
            if (isCopy) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn("{} is of no more use and could not be deleted: {}", file, Disk.reason(e));
        }
    }
}
