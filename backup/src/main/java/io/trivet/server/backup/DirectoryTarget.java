package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory in which each backup gets a {@link BackupName name of its own}. Several processes may save backups there
 * at the same time, also of different clusters.
 */
public final class DirectoryTarget implements Target {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryTarget.class);

    /** The cluster is unknown until its backup has arrived, so the part file has a random name. */
    private static final String UNNAMED = "trivet-";

    private static final Pattern PART = Pattern.compile(UNNAMED + "[0-9a-f-]{36}" + Pattern.quote(PartFile.SUFFIX));

    private final Path directory;
    private final Clock clock;

    /**
     * Deletes what interrupted processes have left in the directory. It is never created: if it is missing, its disk may not be mounted.
     *
     * @param clock provides the time in the backups' names
     */
    public DirectoryTarget(Path directory, Clock clock) throws BackupException {
        if (Files.notExists(directory)) {
            throw Kind.DISK.because("there is no directory " + directory + "; mount its disk, or create it");
        } else if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw Kind.IN_THE_WAY.because(directory + " is no directory, and --keep needs one");
        }
        this.directory = directory;
        this.clock = clock;
        try {
            for (Path file : Disk.list(directory)) {
                if (PART.matcher(file.getFileName().toString()).matches()) {
                    deleteAbandoned(file);
                }
            }
        } catch (IOException e) {
            throw Kind.DISK.failed("cannot save backups in the directory " + directory, e);
        }
    }

    /** Only logs a failure: the part file may belong to another user, which must not prevent a backup. */
    private static void deleteAbandoned(Path part) {
        try {
            PartFile.deleteAbandoned(part);
        } catch (IOException e) {
            LOG.warn("cannot find out whether {} is still being written: {}", part, Disk.reason(e));
        }
    }

    /** The name has the time at which this call began: the backup contains every write acknowledged before then. */
    @Override
    public Saved save(Source source, Progress progress) throws BackupException {
        Instant begun = clock.instant();
        try (PartFile part = newPart(directory)) {
            Saved saved = part.write(source, progress);
            Path file = directory.resolve(BackupName.of(saved.backup().manifest(), begun));
            part.rename(file);
            return saved.at(file);
        }
    }

    /** Creates a part file. If this process is interrupted, the next save in the directory deletes it. */
    static PartFile newPart(Path directory) throws BackupException {
        return PartFile.create(directory.resolve(UNNAMED + UUID.randomUUID()));
    }
}
