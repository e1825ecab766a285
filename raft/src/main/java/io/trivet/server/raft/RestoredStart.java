package io.trivet.server.raft;

import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.AgeBump;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.join.ClusterJoin;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first start of a data directory that was restored with an {@link AgeBump}. Used by the thread that starts the node.
 *
 * <ol>
 *   <li>The members form the cluster, which fixes its first revision. {@code node.json} records the incarnation.
 *   <li>Each raises its store to that revision, and replaces its Raft snapshot.
 *   <li>{@code node.json} records that the node is a member. Until then, a start repeats the second step.
 * </ol>
 */
public final class RestoredStart {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredStart.class);

    private RestoredStart() {}

    /** Does nothing for any other data directory. Must run before the store, the snapshot or the log is read. */
    public static void complete(LocalNode local, StoreOptions options) throws IOException, InterruptedException {
        NodeConfig config = local.config();
        DataDirectory directory = local.directory();
        if (directory.identity().bump() == null) {
            return;
        }
        if (directory.identity().incarnation() == null) {
            try (MemberNetwork network = local.network(new PeerService(local))) {
                network.listen();
                NodeIdentity admitted = ClusterJoin.await(
                        local.scheduler(),
                        config,
                        directory,
                        network.transport(),
                        local.formingOrder(),
                        local.waiting());
                directory.update(directory.identity().forming(Objects.requireNonNull(admitted.incarnation())));
            }
        }
        Incarnation incarnation = Objects.requireNonNull(directory.identity().incarnation());
        try {
            raise(local, incarnation, options);
        } catch (StoreException e) {
            throw Reason.STORAGE.because(
                    "the restored data in " + directory.root() + " cannot be used: " + e.getMessage()
                            + "; if this lasts, repeat " + Installation.command("restore")
                            + " on all members, with --move-aside",
                    e);
        }
        directory.update(directory.identity().admitted(incarnation));
        LOG.info("the restored cluster begins at revision {}", incarnation.firstRevision());
    }

    private static void raise(LocalNode local, Incarnation incarnation, StoreOptions options) throws IOException {
        DataDirectory directory = local.directory();
        Path snapshots = DataFiles.snapshots(directory.raft());
        KnownDigests digests = digests(snapshots);
        RestoredStore.raise(directory.store(), incarnation.firstRevision(), options);
        Disk.deleteTree(snapshots);
        try (Store store = Store.open(directory.store(), local.config().clusterId(), options)) {
            RaftBootstrap.make(
                    incarnation.members().stream().map(Members::raft).toList(),
                    directory.raft(),
                    store,
                    local.version(),
                    digests);
        }
    }

    /** The digests in the snapshot that the restore has made, so that the store need not be read again. */
    private static KnownDigests digests(Path snapshots) throws IOException {
        KnownDigests digests = new KnownDigests();
        try {
            StoredSnapshot snapshot = StoredSnapshot.newestIn(snapshots);
            if (snapshot != null) {
                digests.learn(DataFiles.checkpoint(snapshot.directory()), snapshot.manifest());
            }
        } catch (CorruptException e) {
            LOG.debug("a crash has left a part of the snapshot, so the store is read again", e);
        }
        return digests;
    }
}
