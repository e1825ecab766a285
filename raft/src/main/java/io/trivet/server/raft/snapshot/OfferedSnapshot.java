package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import io.trivet.server.concurrent.TimerThread;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One of this node's snapshots, which a member can copy for another minute after JRaft has closed it. JRaft closes it
 * as soon as the member does not respond for a moment, or this node no longer leads, and the member may be in the
 * middle of the copy. Meanwhile its files stay on disk. JRaft closes each reader once.
 */
final class OfferedSnapshot extends SnapshotReader {
    private static final long MORE_NANOS = Duration.ofMinutes(1).toNanos();

    private final SnapshotReader reader;
    private final Offers offers;
    private final TimerThread closer;
    private volatile boolean offered;

    /** @param closer may be blocked for as long as it takes to delete files */
    OfferedSnapshot(SnapshotReader reader, Offers offers, TimerThread closer) {
        this.offers = offers;
        this.reader = reader;
        this.closer = closer;
    }

    @Override
    public @Nullable String generateURIForCopy() {
        offered = true;
        String uri = reader.generateURIForCopy();
        if (uri != null) {
            offers.add(uri, reader);
        }
        return uri;
    }

    @Override
    public void close() throws IOException {
        if (offered) {
            closer.after(MORE_NANOS, () -> {
                offers.remove(reader);
                Utils.closeQuietly(reader);
            });
        } else {
            reader.close();
        }
    }

    @Override
    public SnapshotMeta load() {
        return reader.load();
    }

    @Override
    public String getPath() {
        return reader.getPath();
    }

    @Override
    public Set<String> listFiles() {
        return reader.listFiles();
    }

    @Override
    public Message getFileMeta(String fileName) {
        return reader.getFileMeta(fileName);
    }

    @Override
    public boolean init(Void options) {
        return reader.init(null);
    }

    @Override
    public void shutdown() {
        reader.shutdown();
    }
}
