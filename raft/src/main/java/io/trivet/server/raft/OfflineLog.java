package io.trivet.server.raft;

import io.trivet.server.directory.DataFiles;
import io.trivet.server.log.RecordSource;
import io.trivet.server.log.SalvagedLog;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.server.upgrade.LostTime;
import io.trivet.statemachine.EntryBatcher;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the last snapshot and the log of a node whose Raft does not run. */
public final class OfflineLog {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineLog.class);

    private OfflineLog() {}

    /**
     * Brings a store to the end of a log. One node's log does not show whether its last entries were committed: every
     * acknowledged entry that this node had is among them, and there may be others that were not acknowledged.
     *
     * @param raft a node's {@code raft} directory, which this call does not change
     * @param store a copy of that node's store
     * @throws IOException when the log cannot be read, is corrupt, or begins later than the store ends
     * @throws StoreException when the store cannot be written, or when the snapshot or an entry is not valid
     */
    public static void replay(Path raft, Store store) throws IOException {
        Path log = DataFiles.log(raft);
        long covered = Math.max(loadSnapshot(raft, store), store.appliedIndex());
        if (!SegmentedLog.exists(log)) {
            throw new IOException("there is no raft log");
        }
        try (SegmentedLog records = SegmentedLog.forReading(log)) {
            replay(records, covered, records.lastIndex(), store);
        }
    }

    /**
     * Like {@link #replay}, for a log that may be corrupt or missing. It stops before the first entry that cannot be
     * read, so acknowledged writes may be left out.
     */
    public static void salvage(Path raft, Store store) throws IOException {
        Path log = DataFiles.log(raft);
        long covered = Math.max(loadSnapshot(raft, store), store.appliedIndex());
        try (SalvagedLog records = SalvagedLog.open(log)) {
            long last = covered;
            while (records.read(last + 1) != null) {
                last++;
            }
            apply(records, covered + 1, last, store);
        }
    }

    /**
     * Reapplies the entries that a store has lost in a crash, before its node starts; see {@link AppliedFile}. Applies
     * nothing if the log does not have that entry.
     *
     * @param raft the node's {@code raft} directory, which this call does not change
     * @param committed the last entry that the node has applied
     * @throws IOException as {@link #replay}
     */
    public static void recover(Path raft, EntryId committed, Store store) throws IOException {
        long before = store.appliedIndex();
        if (committed.index() <= before) {
            return;
        }
        try (SegmentedLog records = SegmentedLog.forReading(DataFiles.log(raft))) {
            RaftEntry entry = EntryCodec.decode(records.read(committed.index()));
            if (entry != null && entry.id().equals(committed)) {
                long covered = Math.max(loadSnapshot(raft, store), store.appliedIndex());
                replay(records, covered, committed.index(), store);
                LOG.info("applied the entries after index {} again, up to revision {}", before, store.revision());
            }
        }
    }

    /**
     * Loads the newest snapshot if the store is behind it: the node may have stopped after it received a snapshot, but
     * before its store loaded it.
     *
     * @return the log index up to which the snapshot, and now the store, hold everything; 0 without a snapshot. It may
     *     be higher than the store's applied index, because entries without data may follow the last one with data
     */
    private static long loadSnapshot(Path raft, Store store) throws IOException {
        Path snapshots = DataFiles.snapshots(raft);
        long newest = DataFiles.newestSnapshot(snapshots);
        if (newest > store.appliedIndex()) {
            Path directory = DataFiles.checkpoint(DataFiles.snapshot(snapshots, newest));
            if (CheckpointManifest.read(directory).index() > store.appliedIndex()) {
                CheckpointManifest.verify(directory);
                store.replaceWith(directory);
            }
        }
        return newest;
    }

    private static void replay(SegmentedLog log, long covered, long last, Store store) throws IOException {
        long first = log.firstIndex();
        if (last >= first && first > covered + 1) {
            throw new IOException("the raft log begins at index " + first + ", but the store ends at " + covered
                    + "; what was between them is lost");
        }
        LostTime.restore(log, store); // the store may be a snapshot now
        apply(log, Math.max(first, store.appliedIndex() + 1), last, store);
    }

    private static void apply(RecordSource log, long first, long last, Store store) throws IOException {
        EntryBatcher batcher = new EntryBatcher(batch -> store.apply(batch, place -> false));
        for (long index = first; index <= last; index++) {
            RaftEntry entry = EntryCodec.read(log, index);
            if (entry.proposal() != null) {
                batcher.add(new Entry(index, entry.id().term(), entry.proposal()));
            }
        }
        batcher.flush();
    }
}
