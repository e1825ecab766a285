package io.trivet.server.raft.storage;

import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Writes a {@code raft} directory while no Raft runs: for a restore, and for a repair. The snapshot and the log come first, and
 * {@link #finish} last. A crash may leave any part, so the caller puts the directory in use only afterwards. Used by one thread.
 */
public final class NewRaftDirectory {
    private final Path raft;

    /** Keeps what an earlier attempt has written. */
    public NewRaftDirectory(Path raft) throws IOException {
        this.raft = raft;
        for (Path directory : DataFiles.directories(raft)) {
            Disk.makeDirectories(directory);
        }
    }

    public Path snapshots() {
        return DataFiles.snapshots(raft);
    }

    /** Replaces the log by an empty one, which continues after a snapshot's index; 0 without a snapshot. */
    public SegmentedLog newLog(long snapshotIndex) throws IOException {
        Path directory = DataFiles.log(raft);
        Disk.deleteTree(directory);
        Disk.makeDirectories(directory);
        SegmentedLog log = SegmentedLog.open(directory, (index, kind, data) -> {});
        try {
            if (snapshotIndex > 0) {
                log.restart(snapshotIndex + 1);
            }
            return log;
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    /**
     * Writes the hard state. All files are on disk when this returns.
     *
     * @param candidate the vote in that term, as in {@link RaftMeta.Vote}
     * @param applied a committed entry, up to which the node applies the log at its start; index 0 for none
     */
    public void finish(long term, String candidate, EntryId applied) throws IOException {
        RaftMeta.write(raft, term, candidate);
        AppliedFile.write(raft, applied);
        try (Stream<Path> tree = Files.walk(raft)) {
            for (Path path : tree.toList()) {
                Disk.sync(path);
            }
        }
    }
}
