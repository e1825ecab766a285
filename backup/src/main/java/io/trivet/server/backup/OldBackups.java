package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups of a cluster that are older than one that was just saved in the same directory. One is deleted only on proof that a newer,
 * verified backup {@linkplain BackupIncarnation#continues continues} it. One thread.
 */
public final class OldBackups {
    private static final Logger LOG = LoggerFactory.getLogger(OldBackups.class);

    /** Receives the outcome for each backup beyond the number to keep. */
    public interface Report {
        void deleted(Path file);

        /** @param reason why it is not deleted */
        void kept(Path file, String reason);
    }

    private final Saved saved;
    private final Report report;

    /** A cache: reading a backup's incarnation takes as long as copying its file. */
    private final Map<Path, BackupIncarnation> incarnations = new HashMap<>();

    private OldBackups(Saved saved, Report report) {
        this.saved = saved;
        this.report = report;
        incarnations.put(saved.file(), saved.incarnation());
    }

    /**
     * Deletes the oldest backups. Backups with a later time than the new one stay, and do not count: another process
     * has just saved them, or the clock was set back. So several processes that delete at the same time leave the
     * latest, which was verified a moment ago.
     *
     * @param keep how many backups to keep, including the new one; those that are visibly corrupt do not count
     */
    public static void delete(Saved saved, long keep, Report report) throws BackupException {
        try {
            new OldBackups(saved, report).deleteBeyond(keep);
        } catch (IOException e) {
            throw Kind.DISK.failed(
                    "the backup is saved, but old ones in " + Disk.parent(saved.file()) + " cannot be deleted", e);
        }
    }

    private void deleteBeyond(long keep) throws IOException {
        long kept = 1;
        Path newer = saved.file();
        for (Path file : newestFirst()) {
            if (kept == keep) {
                deleteIfContinued(file, newer);
                newer = file;
            } else if (isWhole(file)) {
                kept++;
                newer = file;
            }
        }
    }

    /** @param newer the next backup in time; if it has been deleted already, another one that continues it is kept */
    private void deleteIfContinued(Path file, Path newer) throws IOException {
        String reason = reasonToKeep(file, newer);
        if (reason == null) {
            Files.deleteIfExists(file);
            report.deleted(file);
        } else if (!Files.notExists(file)) { // another process may have deleted it
            report.kept(file, reason);
        }
    }

    /** Returns why a backup must be kept, or null if it may be deleted. */
    private @Nullable String reasonToKeep(Path file, Path newer) {
        try {
            long revision = TrivetBackup.inspect(file).revision();
            if (revision > saved.incarnation().revision()) {
                return "its revision " + revision
                        + " is higher than that of the new backup, so the cluster may have lost data";
            }
            BackupIncarnation old = incarnation(file);
            if (!old.isKnown() || !saved.incarnation().isKnown()) {
                return "it may be of another incarnation of the cluster, as "
                        + (old.isKnown() ? "the new backup" : "it") + " lists no members";
            }
            return saved.incarnation().continues(old) || continues(newer, old)
                    ? null
                    : "it is the newest backup of another incarnation of the cluster, as from before a restore, a takeover"
                            + " or a start without data";
        } catch (BackupException e) {
            return "it may be of another incarnation of the cluster, as it cannot be checked: " + e.getMessage();
        }
    }

    private boolean continues(Path newer, BackupIncarnation old) {
        try {
            return incarnation(newer).continues(old);
        } catch (BackupException e) {
            LOG.warn("{}; it does not replace an older backup", e.getMessage());
            return false;
        }
    }

    private BackupIncarnation incarnation(Path file) throws BackupException {
        BackupIncarnation known = incarnations.get(file);
        if (known == null) {
            known = BackupIncarnation.read(file);
            incarnations.put(file, known);
        }
        return known;
    }

    private List<Path> newestFirst() throws IOException {
        String clusterId = saved.backup().manifest().clusterId();
        return Disk.list(Disk.parent(saved.file())).stream()
                .filter(file -> BackupName.isOf(clusterId, file.getFileName().toString()))
                .filter(file -> file.getFileName().compareTo(saved.file().getFileName()) < 0)
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /**
     * Whether a backup looks complete. Reads only its head and trailer, which detects truncation without reading all
     * backups each time.
     */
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
