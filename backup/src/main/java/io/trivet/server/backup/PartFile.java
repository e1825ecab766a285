package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Worker;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup that is being saved, as {@code NAME.part}. It gets its final name only when it is complete, verified and on
 * disk. A crash leaves the part file behind unlocked, and the next attempt deletes it. No process writes into a file
 * that another has created, so a verified file stays unchanged. Only its owner may read it.
 */
final class PartFile implements AutoCloseable {
    static final String SUFFIX = ".part";

    private static final Logger LOG = LoggerFactory.getLogger(PartFile.class);

    private final Path path;
    private final FileChannel channel;
    private boolean renamed;

    private PartFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /**
     * Creates the part file, and locks it until it is closed.
     *
     * @param file the backup's final name
     * @throws BackupException also when another process is saving the same file
     */
    static PartFile create(Path file) throws BackupException {
        Path path = file.resolveSibling(file.getFileName() + SUFFIX);
        try {
            while (true) {
                try {
                    FileChannel channel =
                            Disk.createFile(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                    // Before the file was locked, another process may have deleted it as abandoned.
                    if (isFree(channel) && Files.exists(path)) {
                        return new PartFile(path, channel);
                    }
                    channel.close();
                } catch (FileAlreadyExistsException e) {
                    if (!deleteAbandoned(path)) {
                        throw Kind.IN_THE_WAY.because("another process is saving " + file + " just now");
                    }
                }
            }
        } catch (IOException e) {
            throw cannotWrite(path, e);
        }
    }

    /** Deletes what an interrupted process has left. Returns false if a process is still writing it. */
    static boolean deleteAbandoned(Path path) throws IOException {
        try (FileChannel left = FileChannel.open(path, StandardOpenOption.WRITE)) {
            if (!isFree(left)) {
                return false;
            }
            Disk.deleteTree(work(path));
            Files.deleteIfExists(path);
        } catch (NoSuchFileException e) {
            LOG.debug("{} has just got its name", path);
        }
        return true;
    }

    private static boolean isFree(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /** Writes the backup, and verifies it while it is synced. */
    Saved write(Source source, Progress progress) throws BackupException {
        try (Worker syncs = new Worker("trivet-sync")) {
            OutputStream out = new Counting(Channels.newOutputStream(channel), progress.begin("written"));
            source.writeTo(out);
            out.flush();
            syncs.submit(() -> channel.force(true));
            Saved saved =
                    requireIntact(source, BackupFile.inspect(path), progress); // extracting it compares every digest
            syncs.await();
            return saved;
        } catch (IOException e) {
            throw cannotWrite(path, e);
        } catch (StoreException e) {
            throw source.blame().failed("what came is no backup", e);
        }
    }

    private Saved requireIntact(Source source, BackupFile backup, Progress progress) throws BackupException {
        try {
            Verification.Intact store = Verification.requireIntact(new TrivetBackup(path, backup), work(), progress);
            return new Saved(path, backup, store.incarnation(), store.wallMillis());
        } catch (BackupException e) {
            throw e.kind() == Kind.NOT_A_BACKUP
                    ? source.blame().failed("the backup of " + source + " is refused", e)
                    : e;
        }
    }

    /** A directory to which a store may be extracted while the part file is open. */
    Path work() {
        return work(path);
    }

    private static Path work(Path part) {
        return part.resolveSibling(part.getFileName() + ".store");
    }

    /** Gives the backup its final name, replacing any file of that name. */
    void rename(Path file) throws BackupException {
        try {
            Disk.rename(path, file);
            renamed = true;
        } catch (IOException e) {
            throw cannotWrite(path, e);
        }
    }

    /** Deletes the part file and its {@link #work} directory, unless it was renamed. */
    @Override
    public void close() throws BackupException {
        try (channel) {
            if (!renamed) {
                Disk.deleteTree(work());
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw cannotWrite(path, e);
        }
    }

    private static BackupException cannotWrite(Path path, IOException e) {
        return Kind.DISK.failed("cannot write " + path, e);
    }

    private static final class Counting extends FilterOutputStream {
        private final LongConsumer written;
        private long count;

        Counting(OutputStream out, LongConsumer written) {
            super(out);
            this.written = written;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count += length;
            written.accept(count);
        }
    }
}
