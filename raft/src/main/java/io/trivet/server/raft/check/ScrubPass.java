package io.trivet.server.raft.check;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.CorruptLogException;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over all files that a node has when the pass begins, read from the disk itself. A file that was deleted in
 * the usual way since is skipped. The order is random, so even a node that restarts often reads all of them. Used by
 * one thread.
 */
final class ScrubPass {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubPass.class);

    /** @param reading reads a file, and throws if it is corrupt */
    private record Step(Kind kind, long bytes, IORunnable reading) {}

    private final DataDirectory directory;
    private final List<Step> steps = new ArrayList<>();
    private LoadingProgress progress;
    private int unread;

    ScrubPass(DataDirectory directory, Store store, SegmentedLog log) {
        this.directory = directory;
        steps.add(new Step(Kind.IDENTITY, 0, this::readIdentity));
        steps.add(new Step(Kind.VOTE, 0, this::readVote));
        log.files().forEach((file, bytes) -> steps.add(new Step(Kind.LOG, bytes, () -> log.scrub(file))));
        store.files()
                .forEach(file -> steps.add(new Step(Kind.STORE, file.toFile().length(), () -> store.scrub(file))));
        addSnapshot();
        Collections.shuffle(steps);
        progress = new LoadingProgress(0, steps.stream().mapToLong(Step::bytes).sum());
    }

    private void readIdentity() throws IOException {
        requireNone(directory.identityCorruption());
    }

    private void readVote() throws IOException {
        RaftMeta.Vote vote = RaftMeta.read(directory.raft());
        requireNone(vote == null ? null : vote.corruption());
    }

    private static void requireNone(@Nullable String corruption) {
        if (corruption != null) {
            throw new CorruptException(corruption, null);
        }
    }

    /** Adds the snapshot's own files. It shares most of its files with the store. */
    private void addSnapshot() {
        try {
            whileNewest(DataFiles.newestSnapshot(snapshots()), () -> {
                StoredSnapshot snapshot = StoredSnapshot.newestIn(snapshots());
                if (snapshot != null) {
                    addFiles(snapshot);
                }
            });
        } catch (IOException | StoreException e) {
            steps.add(new Step(Kind.SNAPSHOT, 0, () -> {
                throw e; // the pass lacks the snapshot's files
            }));
        }
    }

    private void addFiles(StoredSnapshot snapshot) throws IOException {
        long index = snapshot.id().index();
        for (Part part : snapshot.manifest().parts()) {
            if (!isSame(snapshot.file(part), directory.store().resolve(part.name()))) {
                steps.add(new Step(Kind.SNAPSHOT, part.bytes(), () -> whileNewest(index, () -> snapshot.scrub(part))));
            }
        }
    }

    private Path snapshots() {
        return DataFiles.snapshots(directory.raft());
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        try {
            return Files.isSameFile(one, other);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Reads from a snapshot, and ignores a failure if it is no longer the newest. JRaft deletes a snapshot only after
     * the next one has its name.
     */
    private void whileNewest(long index, IORunnable reading) throws IOException {
        try {
            reading.run();
        } catch (IOException | StoreException e) {
            if (DataFiles.newestSnapshot(snapshots()) == index) {
                throw e;
            }
        }
    }

    boolean isDone() {
        return steps.isEmpty();
    }

    /**
     * Whether a file could not be read, for a reason that does not prove corruption. Such a pass does not show that the
     * node is intact.
     */
    boolean hasGaps() {
        return unread > 0;
    }

    LoadingProgress progress() {
        return progress;
    }

    /**
     * Reads the next file, and returns its corruption. Returns null if the file is intact, or leaves a
     * {@linkplain #hasGaps gap}; the first gap is logged.
     */
    @Nullable Corruption step() {
        Step step = steps.remove(steps.size() - 1);
        progress = progress.plus(step.bytes());
        try {
            step.reading().run();
        } catch (IOException | StoreException e) {
            if (e instanceof CorruptException || e instanceof CorruptLogException || Disk.isUnreadable(e)) {
                return Corruption.of(step.kind(), e.getMessage());
            } else if (unread++ == 0 && !Thread.currentThread().isInterrupted()) { // else the node stops
                LOG.warn("a file of the {} was not scrubbed: {}", step.kind().apiName(), e.getMessage());
            }
        }
        return null;
    }
}
