package io.trivet.server.cli.archive;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.replay.Archive;
import io.trivet.server.archive.replay.Session;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.Progress;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.options.ToolCommand;
import java.nio.file.Path;
import java.util.List;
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
            description = "the timeline as archive list shows it, or a part of its ID")
    private @Nullable String timeline;

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            description =
                    "the temporary directory, which needs room for twice the store; by default that of the output file, or else TMPDIR or /var/tmp")
    private @Nullable Path temporary;

    /** Checks the command line, before anything is read. */
    void prepare() throws BackupException {}

    /** @param timeline null if the command line names none */
    abstract void run(Session session, @Nullable String timeline) throws ArchiveException, BackupException;

    Path defaultTemporary() {
        String variable = System.getenv("TMPDIR");
        return Path.of(variable == null || variable.isEmpty() ? "/var/tmp" : variable);
    }

    /** Whether lines of progress would not get between those of the result. */
    boolean showsProgress() {
        return true;
    }

    @Override
    protected final void run() throws ArchiveException, BackupException, BucketException {
        prepare();
        Identities identities = identities();
        try (Bucket bucket = location.open();
                WorkDirectory work = WorkDirectory.create(temporary == null ? defaultTemporary() : temporary);
                ProgressLine line = new ProgressLine(err())) {
            Thread cleaner = new Thread(work::close, "trivet-stop");
            Runtime.getRuntime().addShutdownHook(cleaner);
            try {
                run(
                        new Session(
                                new Archive(bucket, identities),
                                work,
                                showsProgress() ? line : Progress.NONE,
                                this::note),
                        timeline);
            } finally {
                dismiss(cleaner);
            }
        }
    }

    /** After Ctrl-C it never returns, or the command would report its deleted files as damage. */
    private static void dismiss(Thread cleaner) {
        try {
            Runtime.getRuntime().removeShutdownHook(cleaner);
        } catch (IllegalStateException exiting) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    private Identities identities() {
        try {
            return identityFiles.isEmpty() ? Identities.NONE : Identities.read(identityFiles);
        } catch (IllegalArgumentException e) {
            throw misuse(String.valueOf(e.getMessage()));
        }
    }

    /** Tells the operator something that is no part of the result. */
    final void note(String message) {
        out().flush();
        err().println("trivet: " + message);
        err().flush();
    }
}
