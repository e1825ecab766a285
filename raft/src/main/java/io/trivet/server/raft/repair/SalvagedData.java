package io.trivet.server.raft.repair;

import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.SalvagedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.CorruptException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What can still be read of a node's data. It changes no file.
 *
 * @param snapshot the newest snapshot, if all its files are intact and the replica was not outvoted; null otherwise
 */
record SalvagedData(
        HardState hardState, SalvagedLog log, @Nullable StoredSnapshot snapshot) implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SalvagedData.class);

    /** Reads the whole log, and the whole snapshot. */
    static SalvagedData of(Path raft, Inspection files) throws IOException {
        boolean isOutvoted = files.corruptions().stream().anyMatch(corruption -> corruption.kind() == Kind.OUTVOTED);
        StoredSnapshot snapshot = described(raft);
        StoredSnapshot usable = snapshot != null && !isOutvoted && isIntact(snapshot) ? snapshot : null;
        RaftMeta.Vote vote = vote(raft);
        EntryId applied = AppliedFile.read(raft);
        SalvagedLog log = SalvagedLog.open(DataFiles.log(raft));
        return new SalvagedData(HardState.of(files, vote, last(log, snapshot), applied), log, usable);
    }

    private static @Nullable StoredSnapshot described(Path raft) throws IOException {
        try {
            return StoredSnapshot.newestIn(DataFiles.snapshots(raft));
        } catch (CorruptException e) {
            LOG.info("this node's own snapshot is of no use: {}", e.getMessage());
            return null;
        }
    }

    private static boolean isIntact(StoredSnapshot snapshot) throws IOException {
        try {
            for (Part part : snapshot.manifest().parts()) {
                snapshot.scrub(part);
            }
            return true;
        } catch (CorruptException e) {
            LOG.info("this node's own snapshot is of no use: {}", e.getMessage());
            return false;
        }
    }

    static RaftMeta.@Nullable Vote vote(Path raft) throws IOException {
        try {
            return RaftMeta.read(raft);
        } catch (CorruptException e) {
            return null;
        }
    }

    /**
     * The last entry of the log or the snapshot; null if it is unknown. A leader's snapshot replaces the log only after
     * it is on disk, so either may be the later one.
     */
    private static @Nullable EntryId last(SalvagedLog log, @Nullable StoredSnapshot snapshot) throws IOException {
        RaftEntry entry = EntryCodec.decode(log.read(log.lastIndex()));
        EntryId covered = snapshot == null ? EntryId.NONE : snapshot.id();
        if (!log.hasEnd() || (entry == null && covered.index() < log.lastIndex())) {
            return null;
        }
        return entry == null || entry.id().compareTo(covered) < 0 ? covered : entry.id();
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
