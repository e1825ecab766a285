package io.trivet.server.upgrade;

import io.trivet.server.directory.CopyMarker;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the checksum to the vote of 0.5.0 or earlier, and a {@link CopyMarker}: those releases did not record whether the replica is a
 * copy of another. On a full disk, the node starts without either.
 */
final class VoteChecksum {
    private static final Logger LOG = LoggerFactory.getLogger(VoteChecksum.class);

    private VoteChecksum() {}

    static void add(Path raft) throws IOException {
        RaftMeta.Vote vote = RaftMeta.isShort(raft) ? RaftMeta.read(raft) : null;
        if (vote == null || vote.corruption() != null) {
            return;
        }
        try {
            Path snapshots = DataFiles.snapshots(raft);
            CopyMarker.add(snapshots, 0);
            Disk.sync(snapshots);
            RaftMeta.write(raft, vote.term(), vote.candidate());
        } catch (IOException e) {
            LOG.warn("cannot add a checksum to {}: {}", DataFiles.vote(raft), Disk.reason(e));
        }
    }
}
