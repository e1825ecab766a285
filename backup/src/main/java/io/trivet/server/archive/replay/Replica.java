package io.trivet.server.archive.replay;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.replay.UnusableObjectException.Kind;
import io.trivet.server.backup.Progress;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.EntryBatcher;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.OsError;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A store that is opened from a base in its own directory, and applies entries as a node did. Not thread-safe. */
final class Replica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final StoreOptions OPTIONS = new StoreOptions(64 << 20, 16 << 20, 1 << 20, 32 << 20, 512);

    private final ObjectName base;
    private final Path directory;
    private final Store store;

    /** The digests of the base's files, most of which are still part of the extracted backup. */
    private final KnownDigests digests;

    private Replica(ObjectName base, Path directory, Store store, KnownDigests digests) {
        this.base = base;
        this.directory = directory;
        this.store = store;
        this.digests = digests;
    }

    /** Downloads a base, verifies its digests, and checks that it matches its name. */
    static Replica open(Archive archive, ObjectName base, WorkDirectory work, Progress progress)
            throws UnusableObjectException, ArchiveException {
        Path directory = newDirectory(work);
        Path file = directory.resolve("base");
        Replica replica = null;
        boolean isOpen = false;
        try {
            archive.download(base, file, progress.begin("downloaded"));
            Path live = directory.resolve("store");
            CheckpointManifest manifest =
                    BackupFile.extract(file, live, progress.begin("extracted")).manifest();
            Files.delete(file);
            KnownDigests digests = new KnownDigests();
            digests.learn(live, manifest);
            replica = new Replica(base, directory, Store.open(live, manifest.clusterId(), OPTIONS), digests);
            if (!replica.stamp().equals(base.end().stamp())
                    || !replica.fits(base.end())
                    || !manifest.clusterId().equals(base.timeline().cluster())) {
                throw UnusableObjectException.corrupt(base, "it is not the backup that its name describes", null);
            }
            isOpen = true;
            return replica;
        } catch (IOException e) {
            throw diskFailure(directory, e);
        } catch (StoreException e) {
            throw blame(base, directory, e);
        } finally {
            if (!isOpen) {
                discard(replica == null ? null : replica.store, directory);
            }
        }
    }

    private static Path newDirectory(WorkDirectory work) throws ArchiveException {
        try {
            return Files.createDirectory(work.newFile());
        } catch (IOException e) {
            throw diskFailure(work.path(), e);
        }
    }

    static ArchiveException diskFailure(Path directory, Exception cause) {
        String why = cause instanceof IOException io ? Disk.reason(io) : cause.getMessage();
        return new ArchiveException(
                ExitCode.STORAGE,
                OsError.FULL.caused(cause)
                        ? "the disk of " + directory
                                + " is full; make room for three times the store, or choose another with --tmp"
                        : "cannot work in " + directory + ": " + why,
                cause);
    }

    /** Attributes a failure of the store to an object, unless the local machine is at fault. */
    private static UnusableObjectException blame(ObjectName object, Path directory, StoreException e)
            throws ArchiveException {
        if (e instanceof NewerFormatException) {
            return UnusableObjectException.newer(object, e);
        } else if (Stream.of(OsError.FULL, OsError.SHORTAGE, OsError.CORRUPT).anyMatch(error -> error.caused(e))
                || (e.getCause() instanceof IOException && !(e instanceof CorruptException))) {
            throw diskFailure(directory, e);
        }
        String why = String.valueOf(e.getMessage())
                .replace(" " + directory.resolve("base"), "")
                .replace("the backup is corrupt: ", "");
        return UnusableObjectException.corrupt(object, why, e);
    }

    Store store() {
        return store;
    }

    Stamp stamp() {
        return Stamp.of(store);
    }

    private boolean fits(Point end) {
        return end.isExact() ? store.revision() == end.revision() : store.revision() <= end.revision();
    }

    /**
     * Applies entries of a segment. After its last entry, the store must have the revision that its name says.
     *
     * @param applying receives each batch, and the call that applies it
     */
    void apply(ObjectName segment, List<Entry> entries, BiConsumer<List<Entry>, Runnable> applying)
            throws UnusableObjectException, ArchiveException {
        try {
            EntryBatcher batcher = new EntryBatcher(batch -> applying.accept(batch, () -> {
                store.apply(batch, place -> false);
                store.collectGarbage(Urgency.NORMAL); // otherwise the disk would need room for the whole log
            }));
            entries.forEach(batcher::add);
            batcher.flush();
        } catch (StoreException e) {
            UnusableObjectException failure = blame(e instanceof CorruptException ? base : segment, directory, e);
            throw new UnusableObjectException(Kind.CONFLICT, failure.text(), e);
        }
        if (store.appliedIndex() == segment.end().index() && !fits(segment.end())) {
            throw new UnusableObjectException(
                    Kind.CONFLICT,
                    "the replay of " + segment + " after " + base + " gives revision " + store.revision()
                            + ", which its name contradicts");
        }
    }

    void apply(ObjectName segment, List<Entry> entries) throws UnusableObjectException, ArchiveException {
        apply(segment, entries, (batch, call) -> call.run());
    }

    /** Saves the state for {@link #rollBack}, using hard links. */
    void save() throws ArchiveException {
        onDisk(() -> {
            Disk.deleteTree(directory.resolve("saved"));
            store.checkpoint(directory.resolve("saved"));
        });
    }

    void rollBack() throws ArchiveException {
        onDisk(() -> store.replaceWith(directory.resolve("saved")));
    }

    /** Applies part of an entry. No object name gives the resulting revision, so it is not checked. */
    void applyPart(Entry part) throws ArchiveException {
        onDisk(() -> store.apply(List.of(part), place -> false));
    }

    /** Creates the checkpoint directory for a backup. It exists until this replica is closed. */
    Path checkpoint(String version, Instant created) throws ArchiveException {
        Path checkpoint = directory.resolve("checkpoint");
        onDisk(() -> {
            store.flush();
            boolean hasGarbage = true;
            while (hasGarbage) { // otherwise each later pass would copy it
                hasGarbage = store.collectGarbage(Urgency.NORMAL);
            }
            store.checkpoint(checkpoint);
            CheckpointManifest.write(checkpoint, version, created, digests);
        });
        return checkpoint;
    }

    /** See {@link StoreView#digest}. */
    String digest(Progress progress) throws UnusableObjectException, ArchiveException {
        LongConsumer hashed = progress.begin("hashed");
        return HexFormat.of().formatHex(read(view -> view.withProgress(hashed).digest()));
    }

    /** Checks that the store is internally consistent, as a restore does. */
    void audit(Progress progress) throws UnusableObjectException, ArchiveException {
        LongConsumer audited = progress.begin("audited");
        read(view -> view.withProgress(audited).audit());
    }

    @CanIgnoreReturnValue
    private <T> T read(Function<StoreView, T> all) throws UnusableObjectException, ArchiveException {
        try {
            return store.view(all);
        } catch (StoreException e) {
            throw blame(base, directory, e);
        }
    }

    private void onDisk(IORunnable step) throws ArchiveException {
        try {
            step.run();
        } catch (IOException | StoreException e) {
            throw diskFailure(directory, e);
        }
    }

    @Override
    public void close() {
        discard(store, directory);
    }

    private static void discard(@Nullable Store store, Path directory) {
        try {
            if (store != null) {
                store.close();
            }
        } catch (StoreException e) {
            LOG.debug("the store in {} was not flushed, and is not needed", directory, e);
        }
        try {
            Disk.deleteTree(directory);
        } catch (IOException e) {
            LOG.debug("{} stays until its parent is deleted", directory, e);
        }
    }
}
