package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.directory.DataFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's snapshot directories. A {@link SnapshotDownload} copies the leader's snapshots into them. JRaft's throttle
 * and filter are left out, as they are not used.
 */
final class SnapshotDirectories extends LocalSnapshotStorage {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.SnapshotFolders");

    private final Scheduler scheduler;
    private final PartialSnapshot partial;
    private final Snapshots snapshots;
    private final TimerThread closer;
    private final RaftOptions raftOptions;

    /**
     * @param partial what has arrived of a leader's snapshot
     * @param closer closes the snapshots that other members could copy
     */
    SnapshotDirectories(
            Scheduler scheduler,
            NodeOptions options,
            PartialSnapshot partial,
            Snapshots snapshots,
            TimerThread closer) {
        super(options.getSnapshotUri(), options.getSnapshotTempUri(), options.getRaftOptions());
        this.scheduler = scheduler;
        this.partial = partial;
        this.snapshots = snapshots;
        this.closer = closer;
        this.raftOptions = options.getRaftOptions();
    }

    /** JRaft calls this before it saves a snapshot, and saves none while it receives one. */
    @Override
    public @Nullable SnapshotWriter create() {
        try {
            partial.discardUpTo(snapshots.lastIndex()); // the leader has sent the log in place of the rest
        } catch (IOException e) {
            LOG.warn("cannot delete a snapshot that has not arrived as a whole: {}", e.getMessage());
        }
        return super.create();
    }

    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        SnapshotWriter plain = super.create(fromEmpty); // it has made the directory, and holds nothing open
        return plain == null
                ? null
                : new LocalSnapshotWriter(plain.getPath(), this, raftOptions) {
                    @Override
                    public boolean saveMeta(SnapshotMeta meta) {
                        return super.saveMeta(SnapshotChecksum.addTo(meta));
                    }
                };
    }

    /** Makes JRaft name the snapshot that has arrived, and delete the previous one. */
    void nameReceived() throws IOException {
        SnapshotWriter described = super.create(false);
        if (described == null) {
            throw new IOException("its description cannot be read");
        }
        described.close();
    }

    @Override
    public @Nullable SnapshotReader open() {
        SnapshotReader reader = super.open();
        return reader == null ? null : new OfferedSnapshot(reader, snapshots.offers(), closer);
    }

    /** The last snapshot. It stays during a download, because JRaft saves none meanwhile. */
    OwnSnapshot own() throws IOException {
        try (SnapshotReader last = super.open()) {
            return last == null ? OwnSnapshot.NONE : OwnSnapshot.in(Path.of(last.getPath(), DataFiles.STORE));
        }
    }

    @Override
    public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        LeaderSnapshot leader = LeaderSnapshot.of(scheduler, uri, options.getRaftClientService());
        SnapshotDownload download = new SnapshotDownload(scheduler, leader, partial, this);
        download.start();
        return download;
    }
}
