package io.trivet.server.raft.repair;

import io.trivet.server.folder.Damage;
import io.trivet.server.folder.Damage.Kind;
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

/**
 * What a look at a member's files shows, at each of its starts. It reads the log, and of the snapshot only what describes it.
 *
 * @param position {@link Position#UNKNOWN} if a file does not tell
 */
public record Inspection(List<Damage> found, Position position) {
    /** @throws IOException when a file cannot be read for another reason than damage */
    public static Inspection of(DataFolder folder) throws IOException {
        List<Damage> found = new ArrayList<>();
        String identity = folder.identityDamage();
        if (identity != null) {
            found.add(Damage.of(Kind.IDENTITY, identity));
        }
        long snapshot = Shortage.outlast(() -> snapshotIndex(DataFiles.snapshots(folder.raft()), found));
        long last = Shortage.outlast(() -> lastIndex(folder, snapshot, found));
        long term = term(folder.raft(), last > 0, found);
        long applied = AppliedFile.read(folder.raft()).index();
        long reached = folder.damage().read().lastIndex();
        if (last >= 0 && applied > last) {
            found.add(Damage.of(
                    Kind.FORGOTTEN,
                    "the raft log has lost entries: it ends at index " + last + ", but this node has applied index "
                            + applied));
        } else if (last >= 0 && reached > last && reached != Long.MAX_VALUE) {
            found.add(Damage.of(
                    Kind.FORGOTTEN,
                    "the raft log has lost entries: it ends at index " + last + ", but it had reached index " + reached
                            + " when its damage was found"));
        }
        return new Inspection(found, last < 0 || term < 0 ? Position.UNKNOWN : new Position(term, last));
    }

    private static long snapshotIndex(Path snapshots, List<Damage> found) throws IOException {
        try {
            StoredSnapshot.newestIn(snapshots);
        } catch (DamagedException e) {
            found.add(Damage.of(Kind.SNAPSHOT, e.getMessage()));
        }
        return DataFiles.newestSnapshot(snapshots);
    }

    /** Negative when the log is damaged. */
    private static long lastIndex(DataFolder folder, long snapshot, List<Damage> found) throws IOException {
        Path files = DataFiles.log(folder.raft());
        if (folder.hasLostLog()) {
            found.add(Damage.of(Kind.LOG, "the raft log in " + files + " is gone"));
            return -1;
        } else if (!Disk.exists(files)) {
            return snapshot;
        }
        try (SegmentedLog log = SegmentedLog.forReading(files)) {
            if (log.firstIndex() > snapshot + 1) {
                found.add(Damage.of(Kind.SNAPSHOT, "the snapshot before index " + log.firstIndex() + " is gone"));
            }
            return Math.max(log.lastIndex(), snapshot);
        } catch (IOException e) {
            if (!(e instanceof DamagedLogException || Disk.isUnreadable(e))) {
                throw e;
            }
            found.add(Damage.of(Kind.LOG, "the raft log cannot be opened: " + Disk.reason(e)));
            return -1;
        }
    }

    /** Negative when the vote is lost. It is stored before any entry. */
    private static long term(Path raft, boolean hasEntries, List<Damage> found) throws IOException {
        try {
            RaftMeta.Vote vote = RaftMeta.read(raft);
            if (vote == null && hasEntries) {
                throw new DamagedException("raft/meta/raft_meta is gone; the node has forgotten its vote", null);
            } else if (vote != null && vote.damage() != null) {
                found.add(Damage.of(Kind.VOTE, vote.damage()));
            }
            return vote == null ? 0 : vote.term();
        } catch (DamagedException e) {
            found.add(Damage.of(Kind.VOTE, e.getMessage()));
            return -1;
        }
    }
}
