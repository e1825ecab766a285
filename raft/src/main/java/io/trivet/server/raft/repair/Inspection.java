package io.trivet.server.raft.repair;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.CorruptionNote;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.CorruptLogException;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Shortage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node's files, inspected at each start. {@link #of} reads the log, and of the snapshot only its
 * metadata. The other methods are pure.
 *
 * @param corrupt the files that a checksum, or the lack of a file, shows to be wrong
 * @param noted the corruption that an earlier run has found
 * @param snapshotIndex 0 without a snapshot
 * @param log null when it is corrupt or lost
 * @param term null when the vote is missing or corrupt
 * @param applied the last index that the node is known to have applied
 */
public record Inspection(
        List<Corruption> corrupt,
        CorruptionNote.Content noted,
        long snapshotIndex,
        @Nullable Log log,
        @Nullable Long term,
        long applied) {
    /** The indexes of a log. An empty one ends before it begins. */
    public record Log(long first, long last) {}

    /** All corruption of the data, starting with what an earlier run has recorded. */
    public List<Corruption> corruptions() {
        return Stream.concat(noted.corruptions().stream(), found().stream()).toList();
    }

    /** The corruption that the files show now, alone or because they contradict each other. */
    public List<Corruption> found() {
        List<Corruption> found = new ArrayList<>(corrupt);
        if (log == null) {
            return found;
        }
        if (log.first() > snapshotIndex + 1) {
            found.add(Corruption.of(Kind.SNAPSHOT, "the snapshot before index " + log.first() + " is gone"));
        }
        long last = Math.max(log.last(), snapshotIndex);
        if (term == null && last > 0 && !hasCorruptVote()) { // the vote is stored before any entry
            found.add(Corruption.of(Kind.VOTE, "raft/meta/raft_meta is gone; the node has forgotten its vote"));
        }
        String proof = proofOfLoss(last);
        if (proof != null) {
            found.add(Corruption.of(
                    Kind.FORGOTTEN, "the raft log has lost entries: it ends at index " + last + ", but " + proof));
        }
        return found;
    }

    /** The evidence that the log had a later entry; null if there is none. */
    private @Nullable String proofOfLoss(long last) {
        long reached = noted.lastIndex();
        if (applied > last) {
            return "this node has applied index " + applied;
        }
        return reached > last && reached != Long.MAX_VALUE
                ? "it had reached index " + reached + " when its damage was found"
                : null;
    }

    private boolean hasCorruptVote() {
        return corrupt.stream().anyMatch(corruption -> corruption.kind() == Kind.VOTE);
    }

    /** The node's position; {@link Position#UNKNOWN} if a file that it depends on is missing or corrupt. */
    public Position position() {
        if (log == null) {
            return Position.UNKNOWN;
        }
        long last = Math.max(log.last(), snapshotIndex);
        if (term == null) {
            return last == 0 && !hasCorruptVote() ? new Position(0, 0) : Position.UNKNOWN;
        }
        return new Position(term, last);
    }

    /**
     * @throws IOException when a file cannot be read for a reason other than corruption. The node does not start then
     */
    public static Inspection of(DataDirectory directory) throws IOException {
        List<Corruption> corrupt = new ArrayList<>();
        String identity = directory.identityCorruption();
        if (identity != null) {
            corrupt.add(Corruption.of(Kind.IDENTITY, identity));
        }
        long snapshot = Shortage.retry(() -> readSnapshot(DataFiles.snapshots(directory.raft()), corrupt));
        Log log = Shortage.retry(() -> readLog(directory, corrupt)).orElse(null);
        Long term = readTerm(directory.raft(), corrupt);
        return new Inspection(
                corrupt,
                directory.corruptionNote().read(),
                snapshot,
                log,
                term,
                AppliedFile.read(directory.raft()).index());
    }

    private static long readSnapshot(Path snapshots, List<Corruption> corrupt) throws IOException {
        long index = DataFiles.newestSnapshot(snapshots);
        try {
            StoredSnapshot.newestIn(snapshots);
        } catch (CorruptException e) {
            corrupt.add(Corruption.of(Kind.SNAPSHOT, e.getMessage()));
        }
        return index;
    }

    private static Optional<Log> readLog(DataDirectory directory, List<Corruption> corrupt) throws IOException {
        Path files = DataFiles.log(directory.raft());
        if (directory.hasLostLog()) {
            corrupt.add(Corruption.of(Kind.LOG, "the raft log in " + files + " is gone"));
            return Optional.empty();
        } else if (!Disk.exists(files)) {
            return Optional.of(new Log(1, 0));
        }
        try (SegmentedLog log = SegmentedLog.forReading(files)) {
            return Optional.of(new Log(log.firstIndex(), log.lastIndex()));
        } catch (IOException e) {
            if (!(e instanceof CorruptLogException || Disk.isUnreadable(e))) {
                throw e;
            }
            corrupt.add(Corruption.of(Kind.LOG, "the raft log cannot be opened: " + Disk.reason(e)));
            return Optional.empty();
        }
    }

    private static @Nullable Long readTerm(Path raft, List<Corruption> corrupt) throws IOException {
        try {
            RaftMeta.Vote vote = RaftMeta.read(raft);
            if (vote != null && vote.corruption() != null) {
                corrupt.add(Corruption.of(Kind.VOTE, vote.corruption()));
            }
            return vote == null ? null : vote.term();
        } catch (CorruptException e) {
            corrupt.add(Corruption.of(Kind.VOTE, e.getMessage()));
            return null;
        }
    }
}
