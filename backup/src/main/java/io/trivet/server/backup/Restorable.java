package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.statemachine.AuditReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** A file that a store can be made from: a backup of Trivet, or a file of etcd. */
public sealed interface Restorable permits TrivetBackup, EtcdBackup {

    /**
     * Reads as little as is needed to describe a file: the head and trailer of a backup, or all of a file of etcd. {@link #extract} compares
     * the digests.
     *
     * @param limits the limits that etcd's records must meet
     */
    static Restorable inspect(Path file, RecordLimits limits, Progress progress) throws BackupException {
        return isOfEtcd(file) ? EtcdBackup.verify(file, limits, progress) : TrivetBackup.inspect(file);
    }

    /** Inspects a file without limits for the records of etcd. */
    static Restorable inspect(Path file) throws BackupException {
        return inspect(file, RecordLimits.HIGHEST, Progress.NONE);
    }

    private static boolean isOfEtcd(Path file) throws BackupException {
        if (Files.isDirectory(file)) {
            throw Kind.NOT_A_BACKUP.because(file + " is a directory" + advice(file));
        }
        try (InputStream in = Files.newInputStream(file)) {
            FileKind kind = FileKind.of(in.readNBytes(FileKind.HEAD_BYTES));
            if (!kind.refusal().isEmpty()) {
                throw Kind.NOT_A_BACKUP.because(file + " " + kind.refusal());
            }
            return kind == FileKind.ETCD;
        } catch (IOException e) {
            throw Kind.NOT_A_BACKUP.failed("cannot read " + file, e);
        }
    }

    private static String advice(Path directory) {
        return Stream.of("member/snap/db", "snap/db", "db")
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .map(db -> "; etcd's data is in " + db)
                .findFirst()
                .orElse(
                        Files.isDirectory(directory.resolve("member/snap"))
                                ? " of etcd v2, whose keys Trivet does not have"
                                : ", and no backup");
    }

    Path path();

    /** A SHA-256 in hex that identifies the file. */
    String digest();

    /**
     * Identifies the store that the file yields: two members get equal origins only if {@link #extract} makes the same
     * store on both.
     */
    default String origin() {
        return digest();
    }

    /**
     * Whether the file is an extract of an archive. Its origin is then the digest of its store's content, because two
     * extracts of one point differ in their bytes. All other files keep the origin that earlier releases give them, so
     * that members of different releases can restore one backup.
     */
    default boolean isExtract() {
        return false;
    }

    long revision();

    /** The approximate size of its store. */
    long storeBytes();

    /** The cluster ID of the store that {@link #extract} makes. */
    String clusterId();

    /** Describes its content and source, for the operator. */
    String description();

    /**
     * Creates its store, and compares every digest of the file. The store may not be on disk yet.
     *
     * @param directory must not exist; its parent must
     * @param extracted receives each file that is copied from the backup, once it is complete
     * @return warnings about what is missing from the store, or may be wrong in it
     * @throws StoreException when the disk fails
     */
    List<String> extract(Path directory, LongConsumer progress, Consumer<Path> extracted) throws BackupException;

    /** Whether the audit of the extracted store matches the file's description. */
    boolean describes(AuditReport store);
}
