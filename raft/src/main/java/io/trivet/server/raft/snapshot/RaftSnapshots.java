package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entry point of this package for a running node. Thread-safe. */
public final class RaftSnapshots {
    private final Scheduler scheduler;
    private final StorageSpace space;
    private final Snapshots own;
    private final DownloadGate gate;
    private final PartialSnapshot partial;
    private volatile @Nullable SnapshotDirectories directories;

    /** @param version the version of this software, written into snapshots */
    public RaftSnapshots(Scheduler scheduler, RaftStorage storage, Store store, String version, Metrics metrics) {
        this.scheduler = scheduler;
        this.space = storage.space();
        this.own = new Snapshots(scheduler, store, version, storage.health(), metrics);
        this.gate = new DownloadGate(space::downloadShortage, store::appliedIndex);
        this.partial =
                new PartialSnapshot(scheduler, DataFiles.download(DataFiles.snapshots(storage.directory())), gate);
    }

    /** Opens the snapshot storage. Called by JRaft as it starts. */
    public SnapshotStorage open(NodeOptions options) {
        SnapshotDirectories opened = new SnapshotDirectories(scheduler, options, partial, own, space.reclaimer());
        directories = opened;
        return opened;
    }

    public Snapshots own() {
        return own;
    }

    /** Lets a member copy the newest snapshot for a minute. Returns its URI, as a leader sends it; null without a snapshot. */
    public @Nullable String offer() throws IOException {
        try (SnapshotReader newest = Objects.requireNonNull(directories).open()) {
            return newest == null ? null : newest.generateURIForCopy();
        }
    }

    /** How much of the leader's snapshot has arrived, while this node receives one or waits for space for it. */
    public LoadingProgress loading() {
        return partial.loading();
    }

    /** Why this node has no space for the leader's snapshot, or for more data; empty when it has. */
    public String shortage() {
        String download = gate.refusal().shortage();
        return download.isEmpty() ? space.shortage() : download;
    }
}
