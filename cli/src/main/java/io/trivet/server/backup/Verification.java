package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.AuditReport;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.StoreException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/**
 * The proof that a backup can be restored: its digests are right, its store opens, and the store is consistent.
 *
 * @param backup the description of the backup file
 * @param audit what the store contains
 * @param content SHA-256 in hex over all rows of its store. It is the same for all replicas at the same log index,
 *     though their files differ
 */
public record Verification(BackupFile backup, AuditReport audit, String content) {

    /**
     * Verifies a backup file.
     *
     * @param temporary an existing folder. The store is extracted to a new folder in it, which is deleted at the end
     * @param progress receives how many bytes of the file are verified so far, on the calling thread
     */
    public static Verification run(Path file, Path temporary, LongConsumer progress) throws BackupException {
        try (ExtractedBackup backup = ExtractedBackup.open(file, temporary, progress)) {
            return verification(file, backup.file(), backup.store());
        }
    }

    /**
     * The same for a file whose digests are verified. No backup is saved or restored without it: digests may have been computed of damaged
     * data.
     *
     * @param work a directory for the store, which is made and deleted
     */
    static void requireSound(Path file, BackupFile digested, Path work) throws BackupException {
        try (ExtractedBackup backup = ExtractedBackup.open(file, digested, work)) {
            verification(file, digested, backup.store());
        }
    }

    /** Reads a backup file's head and trailer; verifies only the manifest's own digest, and the sizes. */
    public static BackupFile inspect(Path file) throws BackupException {
        try {
            return BackupFile.inspect(file);
        } catch (StoreException e) {
            throw new BackupException(Kind.NOT_A_BACKUP, String.valueOf(e.getMessage()), e);
        }
    }

    /** Verifies every digest, and nothing else. */
    static BackupFile digests(Path file, LongConsumer progress) throws BackupException {
        try {
            return BackupFile.verify(file, progress);
        } catch (StoreException e) {
            throw new BackupException(Kind.NOT_A_BACKUP, String.valueOf(e.getMessage()), e);
        }
    }

    private static Verification verification(Path file, BackupFile backup, Store store) throws BackupException {
        CheckpointManifest manifest = backup.manifest();
        AuditReport audit;
        String content;
        try {
            audit = store.view(StoreView::audit);
            content = HexFormat.of().formatHex(store.view(StoreView::digest));
        } catch (StoreException e) {
            throw ExtractedBackup.damaged(file, e);
        }
        if (audit.revision() != manifest.revision()
                || audit.compactedRevision() != manifest.compactedRevision()
                || audit.keys() != manifest.keys()) {
            throw new BackupException(
                    Kind.NOT_A_BACKUP, "the store in " + file + " is not the one that its manifest describes", null);
        }
        return new Verification(backup, audit, content);
    }
}
