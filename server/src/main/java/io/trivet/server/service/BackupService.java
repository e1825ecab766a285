package io.trivet.server.service;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.checkpoint.RecordsByRevision;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.Migration;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes backups of this node's store, one at a time, on a dedicated thread. Thread-safe; only {@link #close} blocks.
 *
 * <p>While a backup is being made, there is a checkpoint on disk. It consists of hard links to the store's files, so it
 * takes only the space of files that the store replaces during that time.
 */
public final class BackupService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupService.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final Scheduler scheduler;
    private final ReplicatedLog log;
    private final Store store;
    private final Path directory;
    private final Path checkpoint;
    private final String version;
    private final KnownDigests digests;
    private final Consumer<CorruptException> onCorruption;
    private final BackupMetrics metrics;
    private final ExecutorService thread;
    private final AtomicBoolean inProgress = new AtomicBoolean();

    /**
     * Removes what an earlier process left in the directory.
     *
     * @param directory for checkpoints only; must be on the store's file system
     * @param version of this software, written into backups
     * @param digests the known digests of the snapshots' files, so that a backup starts without reading the whole store
     * @param onCorruption receives any corruption that a backup finds in the store
     * @throws StoreException when the directory cannot be emptied
     */
    public BackupService(
            Scheduler scheduler,
            ReplicatedLog log,
            Store store,
            Path directory,
            String version,
            KnownDigests digests,
            Consumer<CorruptException> onCorruption,
            Metrics metrics) {
        this.digests = digests;
        this.onCorruption = onCorruption;
        this.scheduler = scheduler;
        this.log = log;
        this.store = store;
        this.directory = directory;
        this.checkpoint = directory.resolve("checkpoint");
        this.version = version;
        this.metrics = new BackupMetrics(metrics);
        this.thread = scheduler.pool("trivet-backup", 1);
        deleteDirectory();
    }

    /**
     * Starts a backup.
     *
     * @param options whether it holds every write acknowledged before this call, or what this node has. A stale
     *     backup does not update the metrics, so the alert still fires when there is no good one. The timeouts are for the
     *     read barrier only, not for the checkpoint and its digests
     * @return the backup, ready to be written, which the caller must close; or fails with {@link FailureException}
     */
    public CompletableFuture<Backup> begin(ReadOptions options) {
        if (!inProgress.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new FailureException(new Failure.Busy("backup_running", "a backup of this node is under way")));
        }
        long begun = scheduler.nanoTime();
        boolean isStale = options.consistency() == Consistency.STALE;
        CompletableFuture<?> barrier = isStale
                ? CompletableFuture.completedFuture(null)
                : log.readBarrier(options.deadline(scheduler), Runnable::run);
        return barrier.thenApplyAsync(fresh -> checkpoint(begun, isStale), thread)
                .handle((backup, failure) -> {
                    if (failure == null) {
                        return backup;
                    }
                    inProgress.set(false);
                    throw new CompletionException(stopped(Threads.unwrap(failure)));
                });
    }

    private static Throwable stopped(Throwable failure) {
        return failure instanceof RejectedExecutionException ? FailureException.stopping() : failure;
    }

    private void requireWhole() {
        if (Migration.isPartial(store.migration())) {
            deleteDirectory();
            throw FailureException.unavailable(
                    Failure.Cause.MIGRATING, "there is no backup until all keys of etcd are copied");
        }
    }

    private Backup checkpoint(long begun, boolean isStale) {
        try {
            createDirectory();
            Duration staleness = log.staleness();
            long applied = store.appliedIndex();
            requireWhole();
            store.checkpoint(checkpoint);
            requireWhole();
            CheckpointManifest manifest = CheckpointManifest.write(checkpoint, version, Instant.now(), digests);
            manifest.requireIndex(applied);
            return new Backup(manifest, staleness, begun, isStale);
        } catch (StoreException e) {
            deleteDirectory();
            LOG.error("a backup could not be made: {}", e.getMessage());
            if (e instanceof CorruptException corruption) {
                onCorruption.accept(corruption);
            }
            throw new FailureException(
                    new Failure.Failed("backup_failed", "a backup could not be made: " + e.getMessage()));
        }
    }

    private void createDirectory() {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new StoreException("cannot make the directory " + directory + ": " + Disk.reason(e), e);
        }
    }

    private void deleteDirectory() {
        try {
            Disk.deleteTree(directory);
        } catch (IOException | UncheckedIOException e) {
            throw new StoreException("cannot delete " + directory + ": " + e.getMessage(), e);
        }
    }

    /** Interrupts a backup in progress, and refuses new ones. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("a backup did not end within {} s", STOP_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        deleteDirectory();
    }

    /** Writes a backup in another format. */
    public interface Conversion {
        void write(RecordsByRevision records) throws IOException;
    }

    /** A backup that is ready to be written, once. No other backup can start until it is closed. */
    public final class Backup implements AutoCloseable {
        private final CheckpointManifest manifest;
        private final @Nullable Duration staleness;
        private final long begun;
        private final boolean isStale;

        /** @param begun when the client requested it, by {@link Scheduler#nanoTime} */
        private Backup(CheckpointManifest manifest, @Nullable Duration staleness, long begun, boolean isStale) {
            this.manifest = manifest;
            this.staleness = staleness;
            this.begun = begun;
            this.isStale = isStale;
        }

        public CheckpointManifest manifest() {
            return manifest;
        }

        /** The maximum staleness of the data when the checkpoint was taken; null if unknown. */
        public @Nullable Duration staleness() {
            return staleness;
        }

        /** The size in bytes of the backup file. */
        public long length() {
            return BackupFile.length(manifest);
        }

        /** The thread on which to call {@link #writeTo}; rejects tasks once the node stops. */
        public Executor thread() {
            return thread;
        }

        /**
         * Writes the backup file. Blocks; aborts when the node stops.
         *
         * @throws IOException when the stream fails
         * @throws StoreException when the checkpoint cannot be read
         */
        public void writeTo(OutputStream out) throws IOException {
            try {
                BackupFile.write(checkpoint, out);
            } catch (CorruptException e) {
                onCorruption.accept(e);
                throw e;
            }
            taken();
        }

        /** Writes the backup in another format; otherwise like {@link #writeTo}. */
        public void convert(Conversion conversion) throws IOException {
            try (RecordsByRevision records = RecordsByRevision.open(checkpoint, checkpoint.resolveSibling("sorted"))) {
                conversion.write(records);
            }
            taken();
        }

        private void taken() {
            if (!isStale) {
                metrics.taken(manifest.created(), Duration.ofNanos(scheduler.nanoTime() - begun));
            }
        }

        @Override
        public void close() {
            try {
                deleteDirectory();
            } finally {
                inProgress.set(false);
            }
        }
    }
}
