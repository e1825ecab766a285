package io.trivet.server.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.option.BootstrapOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.folder.DataFiles;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.storage.JRaftGlobals;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.Snapshots;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates the raft folder of a node whose store was restored: a snapshot of the store, and an empty log that continues
 * after it. An empty member that is added later receives that snapshot.
 */
public final class RaftBootstrap {
    /**
     * The term before any election, and of the snapshot that replaces the beginning of the log. It must be the same on
     * every member.
     */
    private static final long FIRST_TERM = 1;

    private RaftBootstrap() {}

    /**
     * Creates the folder, which is on disk when this returns. A crash may leave part of it.
     *
     * @param config its members are the cluster's first
     * @param store was {@linkplain RestoredStore#rebase rebased}
     * @param folder must not exist; has to be on the store's file system, as the snapshot consists of hard links
     * @param version of this software, written into the snapshot
     * @param known adds the digests of the store's files that need not be read again
     * @throws IOException when it cannot be created
     */
    public static void make(
            Scheduler scheduler,
            NodeConfig config,
            Path folder,
            Store store,
            String version,
            Consumer<KnownDigests> known)
            throws IOException {
        String groupId = JRaftOptions.groupId(config.clusterId(), "restore");
        JRaftGlobals.prepareGroup(groupId);
        for (String part : List.of("log", "meta")) {
            Files.createDirectories(folder.resolve(part));
        }
        // Elections continue above the terms of the old cluster, so that the later of two records has the higher term.
        RaftMeta.write(folder, Math.max(FIRST_TERM, store.appliedTerm()));
        BootstrapOptions options = new BootstrapOptions();
        options.setGroupId(groupId);
        Configuration members = new Configuration();
        config.members().forEach(member -> members.addPeer(PeerIds.of(member.raft())));
        options.setGroupConf(members);
        options.setLastLogIndex(store.appliedIndex());
        Metrics metrics = new Metrics(); // never scraped
        RaftStorage storage = RaftStorage.open(scheduler, config.limits(), folder, store, version, null, metrics);
        known.accept(storage.snapshots().digests());
        options.setServiceFactory(storage.serviceFactory());
        options.setFsm(new SnapshotOnly(storage.snapshots()));
        options.setLogUri(DataFiles.log(folder).toString());
        options.setRaftMetaUri(DataFiles.meta(folder).toString());
        options.setSnapshotUri(DataFiles.snapshots(folder).toString());
        try {
            if (!JRaftUtils.bootstrap(options)) {
                throw new IOException("JRaft could not write its log or its snapshot");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (RuntimeException e) {
            throw new IOException("JRaft failed: " + e.getMessage(), e);
        } finally {
            storage.close();
        }
        sync(folder);
    }

    private static void sync(Path folder) throws IOException {
        try (Stream<Path> tree = Files.walk(folder)) {
            for (Path path : tree.toList()) {
                Disk.sync(path);
            }
        }
        Disk.sync(Disk.parent(folder));
    }

    /** The part of a state machine that a bootstrap needs. */
    private static final class SnapshotOnly extends StateMachineAdapter {
        private final Snapshots snapshots;

        SnapshotOnly(Snapshots snapshots) {
            this.snapshots = snapshots;
        }

        @Override
        public void onApply(Iterator committed) {
            throw new AssertionError("nothing is committed during a bootstrap");
        }

        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            snapshots.save(writer, done);
        }
    }
}
