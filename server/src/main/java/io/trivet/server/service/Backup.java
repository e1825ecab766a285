package io.trivet.server.service;

import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.RecordsByRevision;
import io.trivet.statemachine.command.DamagedException;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A backup that is ready to be written, once. No other can be made until it is closed. */
public final class Backup implements AutoCloseable {
    private final CheckpointManifest manifest;
    private final Path checkpoint;
    private final Executor thread;
    private final @Nullable Duration staleness;
    private final Runnable taken;
    private final Consumer<DamagedException> damaged;
    private final Runnable ended;

    /**
     * @param taken called once the whole backup is written
     * @param ended called once the checkpoint is not needed any more
     */
    Backup(
            CheckpointManifest manifest,
            Path checkpoint,
            Executor thread,
            @Nullable Duration staleness,
            Runnable taken,
            Consumer<DamagedException> damaged,
            Runnable ended) {
        this.manifest = manifest;
        this.checkpoint = checkpoint;
        this.thread = thread;
        this.staleness = staleness;
        this.taken = taken;
        this.damaged = damaged;
        this.ended = ended;
    }

    /** The description of its content. */
    public CheckpointManifest manifest() {
        return manifest;
    }

    /** How much older than the checkpoint its data is at most; null when that is not known. */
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
     * Writes the backup file. Blocks; ends early when the node stops.
     *
     * @throws IOException when the stream fails
     * @throws StoreException when the checkpoint cannot be read
     */
    public void writeTo(OutputStream out) throws IOException {
        try {
            BackupFile.write(checkpoint, out);
        } catch (DamagedException e) {
            damaged.accept(e);
            throw e;
        }
        taken.run();
    }

    /** Writes a backup in another format. */
    public interface Conversion {
        void write(RecordsByRevision records) throws IOException;
    }

    /** As {@link #writeTo}, for another format. */
    public void convert(Conversion conversion) throws IOException {
        try (RecordsByRevision records = RecordsByRevision.open(checkpoint, checkpoint.resolveSibling("sorted"))) {
            conversion.write(records);
        }
        taken.run();
    }

    @Override
    public void close() {
        ended.run();
    }
}
