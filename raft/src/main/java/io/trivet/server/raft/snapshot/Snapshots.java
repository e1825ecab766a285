package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raft snapshots of the store: a checkpoint in a subdirectory of JRaft's snapshot directory, with a manifest of
 * digests.
 *
 * <p>JRaft calls {@link #save} and {@link #load} on its apply thread. Only the checkpoint is made there; it flushes,
 * which is short as most was flushed before, and makes hard links. Syncing and hashing run on a thread of their own.
 * JRaft truncates the log only after a snapshot was reported as done, and by then the checkpoint and the live store are
 * on disk.
 */
public final class Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.Snapshots");

    /** How much of a snapshot one message to a member holds. */
    public static final int PART_BYTES = 1 << 20;

    /** The code of a status whose cause is already logged. */
    static final int LOGGED = -1;

    private final Scheduler scheduler;
    private final Store store;
    private final String version;
    private final ExecutorService background;
    private final KnownDigests digests = new KnownDigests();
    private final DiskHealth health;
    private final Offers offers;
    private final Timer saved;
    private final Counter failures;
    private final Timer installed;

    private volatile long lastIndex;
    private volatile long lastRevision;
    private volatile boolean started;
    private volatile boolean stopping;

    /** @param version the version of this software */
    public Snapshots(Scheduler scheduler, Store store, String version, DiskHealth health, Metrics metrics) {
        this.health = health;
        this.offers = new Offers(health);
        this.scheduler = scheduler;
        this.store = store;
        this.version = version;
        this.background = scheduler.pool("trivet-snapshot", 1);
        saved = metrics.timer("trivet.snapshot.save", "Raft snapshots that were saved, from the checkpoint on");
        failures = metrics.counter("trivet.snapshot.failures", "Raft snapshots that could not be saved");
        installed = metrics.timer("trivet.snapshot.install", "Raft snapshots of the leader that replaced the store");
    }

    /** The applied index of the last snapshot that this node saved or loaded, 0 before the first. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The revision of the last snapshot that this node saved or loaded, 0 before the first. */
    long lastRevision() {
        return lastRevision;
    }

    /** The digests of the store's files, which other checkpoints use too. */
    public KnownDigests digests() {
        return digests;
    }

    public Offers offers() {
        return offers;
    }

    /** Called once JRaft has started: every snapshot loaded after that was received from the leader. */
    public void started() {
        started = true;
    }

    /**
     * Flushes the store on another thread and then takes a snapshot. So little is left to flush on the apply thread,
     * and the writes that wait for it wait only briefly.
     */
    void flushAndThen(Runnable snapshot) {
        background.execute(() -> {
            if (stopping) {
                return;
            }
            try {
                store.flush();
            } catch (RuntimeException | Error e) {
                LOG.debug("could not flush the store", e); // the snapshot will fail too, and log why
            }
            snapshot.run();
        });
    }

    public void save(SnapshotWriter writer, Closure done) {
        Path directory = Path.of(writer.getPath(), DataFiles.STORE);
        long begun = scheduler.nanoTime();
        long applied = store.appliedIndex();
        health.apply().start();
        try {
            store.checkpoint(directory);
            background.execute(() -> finish(writer, directory, applied, begun, done));
        } catch (RuntimeException | Error e) { // JRaft waits for the closure, also after a failure
            done.run(failed(e));
        } finally {
            health.apply().stop();
        }
    }

    /**
     * Aborts the snapshot in progress, so that a stop need not wait until a large store has been read. JRaft gets a
     * failure and removes the snapshot. No more are made after this.
     */
    public void stop() {
        stopping = true;
        background.shutdownNow().forEach(Runnable::run); // JRaft waits for each of them to complete or fail
    }

    private void finish(SnapshotWriter writer, Path directory, long applied, long begun, Closure done) {
        if (stopping) {
            done.run(failed(new IOException("the node is stopping")));
            return;
        }
        try {
            CheckpointManifest manifest = CheckpointManifest.write(directory, version, Instant.now(), digests);
            manifest.requireIndex(applied);
            addFiles(writer, directory);
            lastRevision = manifest.revision();
            lastIndex = manifest.index();
            saved.record(scheduler.nanoTime() - begun, TimeUnit.NANOSECONDS);
            done.run(Status.OK());
            LOG.info("saved a snapshot at index {}, revision {}", manifest.index(), manifest.revision());
        } catch (IOException | RuntimeException | Error e) {
            done.run(failed(e));
        }
    }

    /** Registers the files of a checkpoint with JRaft. The checkpoint must be in its place. */
    static void addFiles(SnapshotWriter writer, Path directory) throws IOException {
        for (Path file : Disk.list(directory)) {
            if (!writer.addFile(DataFiles.STORE + "/" + file.getFileName())) {
                throw new IOException("the snapshot already has a file " + file.getFileName());
            }
        }
    }

    /**
     * Logs a failure, and returns its status. That is never EIO: JRaft would halt the node, although a snapshot can be
     * retried.
     */
    private Status failed(Throwable cause) {
        if (stopping) {
            LOG.info("gave up a snapshot, as the node is stopping");
        } else {
            LOG.error("could not save a snapshot: {}", cause.getMessage(), unforeseen(cause));
            failures.increment();
            if (cause instanceof CorruptException corruption) {
                health.reportCorruption(corruption);
            }
        }
        return new Status(LOGGED, "could not save a snapshot: %s", cause.getMessage());
    }

    /** Only unexpected failures are logged with a stack trace; disk errors need none. */
    private static @Nullable Throwable unforeseen(Throwable cause) {
        return cause instanceof IOException || cause instanceof StoreException ? null : cause;
    }

    /**
     * Replaces the store's content with a snapshot, unless the store is already as far: after a restart JRaft always
     * loads the last snapshot first.
     *
     * @return false when the snapshot cannot be used; the node then halts
     */
    public boolean load(SnapshotReader reader) {
        Path directory = Path.of(reader.getPath(), DataFiles.STORE);
        long begun = scheduler.nanoTime();
        try {
            CheckpointManifest manifest = verified(reader, directory);
            long index = manifest.index();
            if (store.appliedIndex() < index) {
                store.replaceWith(directory);
                installed.record(scheduler.nanoTime() - begun, TimeUnit.NANOSECONDS);
                LOG.info("loaded the snapshot at index {}, revision {}", index, store.revision());
            }
            digests.learn(directory, manifest);
            lastRevision = manifest.revision();
            lastIndex = index;
            if (started) {
                release(reader);
            }
            return true;
        } catch (RuntimeException | Error e) {
            LOG.error("cannot load the snapshot in {}: {}", directory, e.getMessage(), unforeseen(e));
            return false;
        }
    }

    /** The manifest of a snapshot. The files are verified only if it is needed, and not if they were just verified as they arrived. */
    private CheckpointManifest verified(SnapshotReader reader, Path directory) {
        try {
            SnapshotChecksum.verify(reader);
            CheckpointManifest manifest = CheckpointManifest.read(directory);
            if (store.appliedIndex() < manifest.index() && !started) {
                CheckpointManifest.verify(directory);
            }
            return manifest;
        } catch (StoreException e) {
            if (e instanceof CorruptException) {
                health.reportCorruption(Corruption.of(Corruption.Kind.SNAPSHOT, e.getMessage()));
            }
            throw new StoreException("it is damaged on this node's disk: " + e.getMessage(), e);
        }
    }

    /**
     * Lets JRaft delete a received snapshot once there is a newer one. JRaft closes the reader of the snapshot that it
     * loads at the start, but not those of the snapshots that it installs later.
     */
    private static void release(SnapshotReader reader) {
        try {
            reader.close();
        } catch (IOException e) {
            LOG.warn("the snapshot in {} stays on disk until a restart: {}", reader.getPath(), e.getMessage());
        }
    }
}
