package io.trivet.server.cli.archive;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.replay.Archive;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.Progress;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that decrypts and replays an archive. */
abstract class ReplayCommand extends ToolCommand {
    @Mixin
    private final BucketOptions location = new BucketOptions();

    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "a file with private keys, as age-keygen writes it; repeatable")
    private List<Path> identityFiles = List.of();

    @Option(
            names = "--timeline",
            paramLabel = "ID",
            description =
                    "the timeline as status or archive list shows it, or a part of its ID; needed if the archive has several")
    private @Nullable String timeline;

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            description =
                    "the temporary directory, which needs room for twice the store, or three times for verify; by default that of the output file, or else TMPDIR or /var/tmp")
    private @Nullable Path temporary;

    private final List<WorkDirectory> directories = new CopyOnWriteArrayList<>();

    /** Whether a file is one of {@code --identity}. */
    final boolean isIdentity(Path file) {
        return identityFiles.stream().anyMatch(identity -> {
            try {
                return Files.isSameFile(identity, file);
            } catch (IOException e) {
                return false; // one of them does not exist
            }
        });
    }

    /** Validates the command line, before anything is read. */
    void prepare() throws BackupException, ConfigException {}

    /** Whether there is anything to do. If not, the command exits before it reads a key or the archive. */
    boolean isNeeded() throws BackupException {
        return true;
    }

    /** @param timeline null if the command line names none */
    abstract void run(ReplaySession session, @Nullable String timeline) throws ArchiveException, BackupException;

    Path defaultTemporary() {
        return WorkDirectory.defaultParent();
    }

    /** Whether to show progress; false if its lines would interleave with those of the result. */
    boolean showsProgress() {
        return true;
    }

    @Override
    protected final void run() throws ArchiveException, BackupException, BucketException, ConfigException {
        prepare();
        if (!isNeeded()) {
            return;
        }
        Identities identities = identities();
        Thread cleaner = new Thread(this::deleteDirectories, "trivet-stop");
        Runtime.getRuntime().addShutdownHook(cleaner);
        try (Bucket bucket = location.open();
                ProgressLine line = new ProgressLine(err())) {
            WorkDirectory work = workDirectory(temporary == null ? defaultTemporary() : temporary);
            Progress progress = showsProgress() ? line : Progress.NONE;
            run(
                    new ReplaySession(
                            new Archive(bucket, identities), work, progress, this::warn, InstantSource.system()),
                    timeline);
        } finally {
            deleteDirectories();
            dismiss(cleaner);
        }
    }

    /** Creates a work directory, which is deleted when the command exits, even on a signal. */
    final WorkDirectory workDirectory(Path parent) throws ArchiveException {
        WorkDirectory created = WorkDirectory.create(parent);
        directories.add(created);
        return created;
    }

    /** Synchronized, so that the process does not exit while the other thread is still deleting. */
    private synchronized void deleteDirectories() {
        directories.forEach(WorkDirectory::close);
    }

    /**
     * Removes the shutdown hook. After Ctrl-C this blocks for ever, because the command would otherwise report its
     * deleted files as corruption.
     */
    private static void dismiss(Thread cleaner) {
        try {
            Runtime.getRuntime().removeShutdownHook(cleaner);
        } catch (IllegalStateException exiting) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    private Identities identities() {
        try {
            return identityFiles.isEmpty() ? Identities.NONE : Identities.read(identityFiles, System.in);
        } catch (IllegalArgumentException e) {
            throw misuse(String.valueOf(e.getMessage()));
        }
    }
}
