package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.AuditReport;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A backup that Trivet has made. */
public record TrivetBackup(Path path, BackupFile file) implements Restorable {

    /**
     * The suffix of the software version in the manifest of an extract of an archive. It is not a field of its own,
     * because earlier releases accept any version, but no additional field.
     */
    public static final String EXTRACT = "+extract";

    /** Reads a backup's head and trailer; verifies only the manifest's own digest, and the sizes. */
    static TrivetBackup inspect(Path path) throws BackupException {
        try {
            return new TrivetBackup(path, BackupFile.inspect(path));
        } catch (StoreException e) {
            throw Kind.NOT_A_BACKUP.because(e);
        }
    }

    /** Reads the whole file, and compares every digest. */
    void verify(Progress progress) throws BackupException {
        try {
            BackupFile.verify(path, progress.begin("verified"));
        } catch (StoreException e) {
            throw Kind.NOT_A_BACKUP.because(e);
        }
    }

    @Override
    public String digest() {
        return file.digest();
    }

    @Override
    public boolean isExtract() {
        return file.manifest().software().endsWith(EXTRACT);
    }

    @Override
    public long revision() {
        return file.manifest().revision();
    }

    @Override
    public long storeBytes() {
        return file.manifest().partBytes();
    }

    @Override
    public String clusterId() {
        return file.manifest().clusterId();
    }

    @Override
    public String description() {
        return file.manifest().keys() + " keys of cluster " + clusterId() + " as of "
                + file.manifest().created();
    }

    @Override
    public List<String> extract(Path directory, LongConsumer progress, Consumer<Path> extracted)
            throws BackupException {
        try {
            if (!BackupFile.extract(path, directory, progress, extracted)
                    .digest()
                    .equals(digest())) {
                throw Kind.NOT_A_BACKUP.because(path + " was replaced while it was being restored");
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot extract " + path + " to " + directory, e);
        } catch (StoreException e) {
            throw Kind.NOT_A_BACKUP.because(e);
        }
        return List.of();
    }

    @Override
    public boolean describes(AuditReport store) {
        return store.revision() == revision()
                && store.compactedRevision() == file.manifest().compactedRevision()
                && store.keys() == file.manifest().keys();
    }
}
