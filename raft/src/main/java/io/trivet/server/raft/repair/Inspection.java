package io.trivet.server.raft.repair;

import io.trivet.server.folder.Damage;
import io.trivet.server.folder.Damage.Kind;
import io.trivet.server.folder.DamageNote;
import io.trivet.server.folder.DataFiles;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.log.DamagedLogException;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.command.DamagedException;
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
        List<Damage> corrupt,
        DamageNote.Content noted,
        long snapshotIndex,
        @Nullable Log log,
        @Nullable Long term,
        long applied) {
    /** The indexes of a log. An empty one ends before it begins. */
    public record Log(long first, long last) {}

    /** All corruption of the data, starting with what an earlier run has recorded. */
    public List<Damage> damages() {
        return Stream.concat(noted.damages().stream(), found().stream()).toList();
    }

    /** The corruption that the files show now, alone or because they contradict each other. */
    public List<Damage> found() {
        List<Damage> found = new ArrayList<>(corrupt);
        if (log == null) {
            return found;
        }
        if (log.first() > snapshotIndex + 1) {
            found.add(Damage.of(Kind.SNAPSHOT, "the snapshot before index " + log.first() + " is gone"));
        }
        long last = Math.max(log.last(), snapshotIndex);
        if (term == null && last > 0 && !hasCorruptVote()) { // the vote is stored before any entry
            found.add(Damage.of(Kind.VOTE, "raft/meta/raft_meta is gone; the node has forgotten its vote"));
        }
        String proof = proofOfLoss(last);
        if (proof != null) {
            found.add(Damage.of(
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
        return corrupt.stream().anyMatch(damage -> damage.kind() == Kind.VOTE);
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
    public static Inspection of(DataFolder folder) throws IOException {
        List<Damage> corrupt = new ArrayList<>();
        String identity = folder.identityDamage();
        if (identity != null) {
            corrupt.add(Damage.of(Kind.IDENTITY, identity));
        }
        long snapshot = Shortage.outlast(() -> readSnapshot(DataFiles.snapshots(folder.raft()), corrupt));
        Log log = Shortage.outlast(() -> readLog(folder, corrupt)).orElse(null);
        Long term = readTerm(folder.raft(), corrupt);
        return new Inspection(
                corrupt,
                folder.damage().read(),
                snapshot,
                log,
                term,
                AppliedFile.read(folder.raft()).index());
    }

    private static long readSnapshot(Path snapshots, List<Damage> corrupt) throws IOException {
        long index = DataFiles.newestSnapshot(snapshots);
        try {
            StoredSnapshot.newestIn(snapshots);
        } catch (DamagedException e) {
            corrupt.add(Damage.of(Kind.SNAPSHOT, e.getMessage()));
        }
        return index;
    }

    private static Optional<Log> readLog(DataFolder folder, List<Damage> corrupt) throws IOException {
        Path files = DataFiles.log(folder.raft());
        if (folder.hasLostLog()) {
            corrupt.add(Damage.of(Kind.LOG, "the raft log in " + files + " is gone"));
            return Optional.empty();
        } else if (!Disk.exists(files)) {
            return Optional.of(new Log(1, 0));
        }
        try (SegmentedLog log = SegmentedLog.forReading(files)) {
            return Optional.of(new Log(log.firstIndex(), log.lastIndex()));
        } catch (IOException e) {
            if (!(e instanceof DamagedLogException || Disk.isUnreadable(e))) {
                throw e;
            }
            corrupt.add(Damage.of(Kind.LOG, "the raft log cannot be opened: " + Disk.reason(e)));
            return Optional.empty();
        }
    }

    private static @Nullable Long readTerm(Path raft, List<Damage> corrupt) throws IOException {
        try {
            RaftMeta.Vote vote = RaftMeta.read(raft);
            if (vote != null && vote.damage() != null) {
                corrupt.add(Damage.of(Kind.VOTE, vote.damage()));
            }
            return vote == null ? null : vote.term();
        } catch (DamagedException e) {
            corrupt.add(Damage.of(Kind.VOTE, e.getMessage()));
            return null;
        }
    }
}
