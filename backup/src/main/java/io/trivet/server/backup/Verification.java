package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.AuditReport;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Migration;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The proof that a backup can be restored: its digests are right, its store opens, and the store is consistent.
 *
 * @param backup the description of the backup file
 * @param audit what the store contains
 * @param content SHA-256 in hex over all rows of its store. It is the same for all replicas at the same log index,
 *     though their files differ
 */
public record Verification(Restorable backup, AuditReport audit, String content) {

    /**
     * Verifies a backup file.
     *
     * @param temporary an existing directory. The store is extracted to a new directory in it, which is deleted at the
     *     end
     */
    public static Verification run(Path file, Path temporary, Progress progress) throws BackupException {
        try (ExtractedBackup backup = ExtractedBackup.open(file, temporary, progress)) {
            return new Verification(backup.file(), audit(file, backup, progress), content(file, backup, progress));
        }
    }

    /**
     * Verifies a backup whose head has been read. No backup is saved or restored without this audit, because its
     * digests may have been computed over corrupt data.
     *
     * @param work a directory for the store, which must not exist; the caller deletes it
     */
    static Saved requireIntact(TrivetBackup digested, Path work, Progress progress) throws BackupException {
        try (ExtractedBackup backup = ExtractedBackup.keepIn(work, digested, progress, file -> {})) {
            audit(digested.path(), backup, progress);
            Store store = backup.store();
            BackupIncarnation incarnation = new BackupIncarnation(store.membership(), digested.revision());
            return new Saved(digested.path(), digested.file(), incarnation, store.wallMillis());
        }
    }

    /** Audits an extracted store, and returns the digest that all members of a restored cluster must have in common. */
    static String origin(ExtractedBackup backup, Progress progress) throws BackupException {
        Restorable file = backup.file();
        audit(file.path(), backup, progress);
        return file.isExtract() ? content(file.path(), backup, progress) : file.origin();
    }

    private static String content(Path file, ExtractedBackup backup, Progress progress) throws BackupException {
        return HexFormat.of().formatHex(read(file, backup, progress.begin("hashed"), StoreView::digest));
    }

    private static AuditReport audit(Path file, ExtractedBackup backup, Progress progress) throws BackupException {
        AuditReport audit = read(file, backup, progress.begin("audited"), StoreView::audit);
        if (!backup.file().describes(audit)) {
            throw Kind.NOT_A_BACKUP.because("the store in " + file + " is not the one that "
                    + (backup.file() instanceof TrivetBackup ? "its manifest" : "its history") + " describes");
        }
        if (Migration.isPartial(backup.store().migration())) {
            throw Kind.NOT_A_BACKUP.because(
                    file + " has only a part of etcd's keys: migrate had not copied all of them");
        }
        return audit;
    }

    private static <T> T read(Path file, ExtractedBackup backup, LongConsumer progress, Function<StoreView, T> all)
            throws BackupException {
        try {
            return backup.store().view(view -> all.apply(view.withProgress(progress)));
        } catch (StoreException e) {
            throw ExtractedBackup.corrupt(file, e);
        }
    }
}
