package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.AuditReport;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A backup that Trivet has made. */
public record TrivetBackup(Path path, BackupFile file) implements Restorable {

    /**
     * The suffix of the software version in the manifest of an extract of an archive. It is not a field of its own,
     * because earlier releases accept any version, but no additional field.
     */
    private static final String EXTRACT = "+extract";

    /** Precedes {@link #EXTRACT} from 0.10.0 on, with the highest revision in the archive. */
    private static final String ARCHIVED = "+archived.";

    private static final Pattern ARCHIVED_REVISION = Pattern.compile(Pattern.quote(ARCHIVED) + "([0-9]{1,18})\\+");

    /** The software version for the manifest of an extract. */
    public static String ofExtract(String version, long highestRevision) {
        return version + ARCHIVED + highestRevision + EXTRACT;
    }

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

    /** The highest revision that is known to have been used: for an extract, in any timeline of its archive. */
    long highestRevision() {
        Matcher archived = ARCHIVED_REVISION.matcher(file.manifest().software());
        return Math.max(revision(), archived.find() ? Long.parseLong(archived.group(1)) : 0);
    }

    /**
     * When the data is known to have been up to date. A backup of a stale or stopped node is older than its file.
     *
     * @param wallMillis the time of the store's last entry; 0 if it has none
     */
    Instant dataTime(long wallMillis) {
        Instant created = file.manifest().created();
        return wallMillis > 0 && wallMillis < created.toEpochMilli() ? Instant.ofEpochMilli(wallMillis) : created;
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
