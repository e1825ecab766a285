package io.trivet.server.raft;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.NewRaftDirectory;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Creates the raft directory of a node whose store was restored: a snapshot of the store, and an empty log that
 * continues after it. An empty member that is added later receives that snapshot.
 */
public final class RaftBootstrap {
    /**
     * The term before any election, and of the snapshot that replaces the beginning of the log. It must be the same on
     * every member.
     */
    private static final long FIRST_TERM = 1;

    private RaftBootstrap() {}

    /**
     * Creates the directory, which is on disk when this returns. A crash may leave part of it.
     *
     * @param voters the Raft addresses of the cluster's first members
     * @param raft must have no snapshot; has to be on the store's file system, as the snapshot consists of hard links
     * @param store was {@linkplain RestoredStore#rebase rebased}
     * @param version the version of this software, written into the snapshot
     * @param known the digests of the store's files that need not be read again
     */
    public static void make(List<Address> voters, Path raft, Store store, String version, KnownDigests known)
            throws IOException {
        NewRaftDirectory directory = new NewRaftDirectory(raft);
        Path unnamed = Files.createDirectory(DataFiles.unnamedSnapshot(directory.snapshots()));
        store.checkpoint(DataFiles.checkpoint(unnamed));
        CheckpointManifest manifest =
                CheckpointManifest.write(DataFiles.checkpoint(unnamed), version, Instant.now(), known);
        StoredSnapshot.describe(unnamed, FIRST_TERM, voters, manifest);
        Disk.rename(unnamed, DataFiles.snapshot(directory.snapshots(), manifest.index()));
        directory.newLog(manifest.index()).close();
        // Elections continue above the terms of the old cluster, so that the later of two records has the higher term.
        directory.finish(Math.max(FIRST_TERM, store.appliedTerm()), RaftMeta.NO_VOTE, EntryId.NONE);
    }
}
