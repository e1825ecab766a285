package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** One file with a name that the operator has chosen. */
public final class FileTarget implements Target {
    private final Path given;
    private final Path file;
    private final boolean force;

    /**
     * @param force whether an existing file may be replaced
     * @throws BackupException when the file exists and may not be replaced
     */
    public FileTarget(Path file, boolean force) throws BackupException {
        this.given = file;
        this.file = file.toAbsolutePath().normalize();
        this.force = force;
        requireFree();
    }

    private void requireFree() throws BackupException {
        if (Files.isDirectory(file)) {
            throw Kind.IN_THE_WAY.because(
                    file + " is a directory; name a file, or add --keep N to save one backup after the other there");
        } else if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw Kind.IN_THE_WAY.because(file + " is a device, and no file to save a backup as");
        } else if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw Kind.IN_THE_WAY.because(file + " exists already; use another name, or --force to replace it");
        }
    }

    @Override
    public Saved save(Source source, Progress progress) throws BackupException {
        return save(file, source, progress);
    }

    /** Returns a target for the same file that writes its part file in another directory of the same file system. */
    public Target through(Path directory) {
        return (source, progress) -> save(directory.resolve("backup"), source, progress);
    }

    private Saved save(Path unfinished, Source source, Progress progress) throws BackupException {
        try (PartFile part = PartFile.create(unfinished)) {
            Saved saved = part.write(source, progress);
            requireFree();
            part.rename(file);
            return saved.at(given);
        }
    }
}
