package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The backups of a cluster that are older than one that was just saved in the same folder. */
public final class OldBackups {
    private static final Logger LOG = LoggerFactory.getLogger(OldBackups.class);

    private OldBackups() {}

    /**
     * Deletes the oldest. Backups with a later time than the new one stay, and do not count: another process has just saved
     * them, or the clock was set back. So several processes that delete at the same time leave the latest, which was verified
     * a moment ago.
     *
     * @param keep how many backups to keep, with the new one; those that are visibly damaged do not count
     * @return the deleted files
     */
    public static List<Path> delete(Saved saved, long keep) throws BackupException {
        Path folder = Disk.parent(saved.file());
        List<Path> deleted = new ArrayList<>();
        long kept = 1;
        try {
            for (Path file : newestFirst(folder, saved)) {
                if (kept == keep) {
                    Files.deleteIfExists(file);
                    deleted.add(file);
                } else if (isWhole(file)) {
                    kept++;
                }
            }
            return deleted;
        } catch (IOException e) {
            throw new BackupException(
                    Kind.DISK,
                    "the backup is saved, but old ones in " + folder + " cannot be deleted: " + Disk.reason(e),
                    e);
        }
    }

    private static List<Path> newestFirst(Path folder, Saved saved) throws IOException {
        String clusterId = saved.backup().manifest().clusterId();
        return Disk.list(folder).stream()
                .filter(file -> BackupName.isOf(clusterId, file.getFileName().toString()))
                .filter(file -> file.getFileName().compareTo(saved.file().getFileName()) < 0)
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Reads only the head and the last line: that finds files that were cut short, without reading all backups each time. */
    private static boolean isWhole(Path file) {
        try {
            TrivetBackup.inspect(file);
            return true;
        } catch (BackupException e) {
            LOG.warn("{}; it does not count as one of the backups to keep", e.getMessage());
            return false;
        }
    }
}
