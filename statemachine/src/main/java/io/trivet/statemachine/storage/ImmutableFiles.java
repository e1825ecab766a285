package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.OsError;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/** RocksDB's table files and blob files, which never change once written. Stateless. */
public final class ImmutableFiles {
    private static final String TABLE_SUFFIX = ".sst";

    private ImmutableFiles() {}

    public static boolean isImmutable(Path file) {
        return file.toString().endsWith(TABLE_SUFFIX) || file.toString().endsWith(BlobFile.SUFFIX);
    }

    /**
     * Reads a file, and verifies the checksum that RocksDB wrote with each block or value. A digest computed later
     * would not detect corruption that happened before it.
     *
     * @throws CorruptException when a checksum differs, or the disk has a bad sector there
     * @throws StoreException when the file cannot be read
     */
    public static void verify(Path file) {
        verify(file, file.getFileName().toString());
    }

    /** Verifies a file that does not have its final name yet. */
    public static void verify(Path file, String name) {
        verify(file, name, false);
    }

    /** Verifies a file, bypassing the page cache; see {@link UncachedStream}. */
    public static void scrub(Path file) {
        verify(file, file.getFileName().toString(), true);
    }

    private static void verify(Path file, String name, boolean isUncached) {
        try {
            if (!name.endsWith(BlobFile.SUFFIX)) {
                verifyTable(file, isUncached);
            } else if (isUncached) {
                BlobFile.scrub(file);
            } else {
                BlobFile.read(file, key -> {});
            }
        } catch (IOException e) {
            throw readFailure(file, e);
        }
    }

    private static void verifyTable(Path file, boolean isUncached) {
        try (Options options = new Options().setUseDirectReads(isUncached);
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            if (OsError.SHORTAGE.caused(e)) {
                throw readFailure(file, e);
            } else if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.IOError) {
                throw new CorruptException(
                        "the table file " + file.getFileName() + " is damaged: " + e.getMessage(), e);
            } else if (!isUncached || Disk.isUnreadable(e)) {
                throw readFailure(file, e);
            }
            verifyTable(file, false); // the file system may not allow O_DIRECT
        }
    }

    private static StoreException readFailure(Path file, Exception e) {
        String message =
                "cannot read " + file + ": " + (e instanceof IOException io ? Disk.reason(io) : e.getMessage());
        return Disk.isUnreadable(e) ? new CorruptException(message, e) : new StoreException(message, e);
    }

    /** Copies a closed database to a new directory. Immutable files are hard-linked if the file system allows it. */
    public static void copyDatabase(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        for (Path file : Disk.list(from)) {
            Path copy = to.resolve(file.getFileName());
            if (isImmutable(file)) {
                linkOrCopy(file, copy);
            } else if (Files.isRegularFile(file)) {
                Files.copy(file, copy);
            }
        }
    }

    private static void linkOrCopy(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from);
        } catch (UnsupportedOperationException | FileSystemException e) {
            Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
