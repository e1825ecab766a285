package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.storage.InodeMonitor;
import io.trivet.server.raft.storage.LogDisk;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Copies another member's snapshot for a node whose Raft does not run. An attempt resumes where the last one stopped,
 * even after a restart. Used by one thread, which it blocks; any thread may call {@link #loading}.
 */
public final class SnapshotCopy {
    /** The copy was aborted, and may resume with another offer. */
    public static final class AbortedException extends Exception {
        AbortedException(Exception cause) {
            super(cause);
        }
    }

    private final Scheduler scheduler;
    private final PeerTransport transport;
    private final Path snapshots;
    private final DownloadGate gate;
    private final PartialSnapshot partial;

    /** @param snapshots the directory that receives it */
    public SnapshotCopy(Scheduler scheduler, NodeConfig.Limits limits, PeerTransport transport, Path snapshots) {
        this.scheduler = scheduler;
        this.transport = transport;
        this.snapshots = snapshots;
        LogDisk disk = new LogDisk.OfDirectory(snapshots);
        InodeMonitor inodes = new InodeMonitor(scheduler, disk);
        this.gate = new DownloadGate(
                (loading, files) -> StorageSpace.downloadShortage(loading, files, 0, limits, disk, inodes.refresh()),
                () -> 0);
        this.partial = new PartialSnapshot(scheduler, DataFiles.download(snapshots), gate);
    }

    public LoadingProgress loading() {
        return partial.loading();
    }

    /** Why the rest does not fit on the disk; empty when it does. */
    public String shortage() {
        return gate.refusal().shortage();
    }

    /**
     * Receives a snapshot, and deletes the one that was received before. Files that this one has are not sent again.
     *
     * @param uri as in {@link RaftSnapshots#offer}
     * @param last the one that was received before; it is returned if the member's is no newer
     * @return null when there is a {@link #shortage}
     * @throws AbortedException when the member does not send the rest, or sends corrupt files
     */
    public @Nullable StoredSnapshot receive(Address member, String uri, @Nullable StoredSnapshot last)
            throws IOException, AbortedException, InterruptedException {
        LeaderSnapshot offered =
                new LeaderSnapshot(scheduler, uri, (request, timeout) -> transport.getFile(member, request, timeout));
        Path before = DataFiles.snapshot(snapshots, DataFiles.newestSnapshot(snapshots));

        try {
            SnapshotMeta meta = offered.meta();

            if (last != null && meta.getLastIncludedIndex() <= last.id().index()) {
                return last;
            }
            Path unnamed = partial.receive(offered, meta, OwnSnapshot.in(DataFiles.checkpoint(before)));
            Disk.deleteTree(before);
            Disk.rename(unnamed, DataFiles.snapshot(snapshots, meta.getLastIncludedIndex()));
            return StoredSnapshot.newestIn(snapshots);
        } catch (DownloadGate.NoSpaceException e) {
            return null;
        } catch (RemotingException | CorruptException e) {
            throw new AbortedException(e);
        } finally {
            partial.pause();
        }
    }
}
