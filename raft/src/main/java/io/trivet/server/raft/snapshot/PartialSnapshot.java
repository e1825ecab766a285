package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.CopyMarker;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.snapshot.DownloadGate.NoSpaceException;
import io.trivet.server.raft.snapshot.LeaderSnapshot.Transfer;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What has arrived of a leader's snapshot, in a directory of its own. It stays there when the copy is interrupted or
 * the node exits, and the next copy resumes from it.
 *
 * <p>The next snapshot may be another one. So each file has its digest in its name, and counts only where the manifest has the
 * same digest. The snapshots of one node share most of their table files; those of two nodes hardly any.
 *
 * <p>Used by one thread at a time, except {@link #loading}.
 */
final class PartialSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.PartialSnapshot");
    private static final String UNFINISHED = ".part";
    private static final long LOG_INTERVAL = Duration.ofSeconds(10).toNanos();

    private final Scheduler scheduler;
    private final Path directory;
    private final DownloadGate gate;
    private volatile LoadingProgress loading = LoadingProgress.NONE;
    private int missingFiles;
    private long loggedAt; // 0 until something has arrived

    /** @param directory on the file system of the snapshots; need not exist */
    PartialSnapshot(Scheduler scheduler, Path directory, DownloadGate gate) {
        this.scheduler = scheduler;
        this.directory = directory;
        this.gate = gate;
    }

    /** How much has arrived of the snapshot that is being received, or that waits for space. */
    LoadingProgress loading() {
        LoadingProgress now = loading;
        return now.equals(LoadingProgress.NONE) ? gate.refusal().loading() : now;
    }

    /** Records that nothing is being received now. */
    void pause() {
        loading = LoadingProgress.NONE;
    }

    /**
     * Receives what is missing of a snapshot, and deletes what belongs to other snapshots. Writes no byte unless the
     * rest fits.
     *
     * @param meta the leader's description of it
     * @param own has files that need not be sent
     * @return the directory of the complete snapshot, which has no name yet
     * @throws NoSpaceException when the rest does not fit on the disk
     * @throws RemotingException when the leader does not send the rest
     * @throws CorruptException when what it sends is corrupt
     */
    Path receive(LeaderSnapshot leader, SnapshotMeta meta, OwnSnapshot own)
            throws IOException, RemotingException, InterruptedException {
        SnapshotChecksum.verify(meta, directory);
        byte[] manifestBytes = leader.manifest();
        CheckpointManifest manifest = CheckpointManifest.decode(manifestBytes, directory);
        loading = new LoadingProgress(0, manifest.partBytes());
        missingFiles = manifest.parts().size();
        try {
            Disk.makeDirectories(directory);
            loading = loading.plus(retain(manifest));
            List<Part> missing = missing(manifest, own);
            missingFiles = missing.size();
            gate.requireSpace(loading, missingFiles);
            Disk.replace(directory.resolve(CheckpointManifest.FILE_NAME), manifestBytes);
            receive(missing, leader);
        } catch (IOException e) {
            gate.requireSpace(loading, missingFiles); // another program may have filled the disk since the last part
            throw e;
        }
        return finish(meta, manifest);
    }

    /** Takes the files that this node's own snapshot has, and returns those that the leader has to send. */
    private List<Part> missing(CheckpointManifest manifest, OwnSnapshot own) throws IOException {
        List<Part> missing = new ArrayList<>();
        for (Part part : manifest.parts()) {
            Path file = file(part);
            if (Files.exists(file)) {
                continue;
            }
            if (!Files.exists(unfinished(file)) && own.link(part, file)) {
                loading = loading.plus(part.bytes());
            } else {
                missing.add(part);
            }
        }
        return missing;
    }

    /** Deletes all files that a snapshot does not have, and returns the size of the others. */
    private long retain(CheckpointManifest manifest) throws IOException {
        Set<Path> wanted = manifest.parts().stream().map(this::file).collect(Collectors.toSet());
        wanted.addAll(wanted.stream().map(PartialSnapshot::unfinished).toList());
        long bytes = 0;
        for (Path file : Disk.list(directory)) {
            if (wanted.contains(file)) {
                bytes += Files.size(file);
            } else if (!file.endsWith(CheckpointManifest.FILE_NAME)) {
                Files.delete(file);
            }
        }
        return bytes;
    }

    /**
     * Receives what is missing of some files, and keeps each only if its digest matches. Otherwise it is requested again
     * from its beginning, which makes the leader verify its own copy. If it arrived in several attempts, its beginning
     * may also have been lost in a power failure.
     *
     * @throws CorruptException when a file is wrong again
     */
    private void receive(List<Part> parts, LeaderSnapshot leader)
            throws IOException, RemotingException, InterruptedException {
        List<Transfer> first = new ArrayList<>();
        for (Part part : parts) {
            Path begun = unfinished(file(part));
            first.add(leader.queue(part, Disk.exists(begun) ? Files.size(begun) : 0));
        }
        List<Transfer> repeated = new ArrayList<>();
        for (Transfer transfer : first) {
            try {
                receiveVerified(transfer);
            } catch (CorruptException e) {
                LOG.debug("{} is asked for again", transfer.part().name(), e);
                repeated.add(leader.queue(transfer.part(), 0));
            }
        }
        for (Transfer transfer : repeated) {
            receiveVerified(transfer);
        }
    }

    private void receiveVerified(Transfer transfer) throws IOException, RemotingException, InterruptedException {
        Part part = transfer.part();
        Path begun = unfinished(file(part));
        transfer.appendTo(begun, this::arrived);
        try {
            part.verify(begun);
        } catch (CorruptException e) {
            loading = loading.plus(-Files.size(begun));
            Files.delete(begun);
            throw e;
        }
        Disk.rename(begun, file(part));
        missingFiles--;
    }

    private void arrived(long bytes) throws NoSpaceException {
        loading = loading.plus(bytes);
        gate.requireSpace(loading, missingFiles);
        long now = scheduler.nanoTime();
        if (loggedAt == 0) {
            loggedAt = now;
        } else if (now - loggedAt >= LOG_INTERVAL) {
            loggedAt = now;
            LOG.info("loads the data: {}", loading);
        }
    }

    /**
     * Makes what has arrived the unnamed snapshot, and syncs it: the previous snapshot is deleted as soon as this one has its name.
     */
    private Path finish(SnapshotMeta meta, CheckpointManifest manifest) throws IOException {
        Path snapshots = Disk.parent(directory);
        Path unnamed = DataFiles.unnamedSnapshot(snapshots);
        Path checkpoint = DataFiles.checkpoint(unnamed);
        CopyMarker.add(snapshots, manifest.index());
        Disk.deleteTree(unnamed);
        Disk.makeDirectories(checkpoint);
        for (Part part : manifest.parts()) {
            Files.move(file(part), checkpoint.resolve(part.name()));
        }
        Files.move(directory.resolve(CheckpointManifest.FILE_NAME), checkpoint.resolve(CheckpointManifest.FILE_NAME));
        Disk.syncDirectory(checkpoint);
        Disk.deleteTree(directory);
        StoredSnapshot.describe(unnamed, meta, manifest);
        loggedAt = 0;
        return unnamed;
    }

    /** Deletes everything if the snapshot is not newer than an index. */
    void discardUpTo(long index) throws IOException {
        if (Files.exists(directory) && index() <= index) {
            Disk.deleteTree(directory);
        }
    }

    private long index() {
        try {
            return CheckpointManifest.read(directory).index();
        } catch (StoreException e) {
            return 0; // of no use without a manifest
        }
    }

    private Path file(Part part) {
        return directory.resolve(part.sha256() + "." + part.name());
    }

    private static Path unfinished(Path file) {
        return file.resolveSibling(file.getFileName() + UNFINISHED);
    }
}
