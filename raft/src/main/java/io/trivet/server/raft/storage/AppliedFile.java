package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.SmallFile;
import io.trivet.server.raft.node.EntryId;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft/meta/applied}, with the index and the term of the last entry that this node has applied. A crash
 * sets the store back to its last flush, and Raft does not store what is committed. With this file a node applies the
 * same entries again before it does anything else. So it does not lose a member, a revoked token or a revision.
 *
 * <p>The file is written before each batch of entries, which survives kill -9, and synced a second later. Any entry
 * that was ever written is committed, so a file that is old, torn, unreadable or missing does no harm. Releases up to
 * 0.5.0 ignore it. Written by the apply thread.
 */
public final class AppliedFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AppliedFile.class);
    private static final int SUMMED_BYTES = 2 * Long.BYTES;
    private static final int BYTES = SUMMED_BYTES + Integer.BYTES;
    private static final long SYNC_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Path path;
    private final TimerThread syncer;
    private final ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    private final AtomicBoolean isSyncDue = new AtomicBoolean();
    private volatile @Nullable FileChannel file;
    private volatile boolean hasFailed;
    private volatile long index;

    /** @param raft a node's {@code raft} directory; nothing is opened yet */
    public AppliedFile(Scheduler scheduler, Path raft) {
        this.path = DataFiles.applied(raft);
        this.syncer = scheduler.timer("trivet-applied");
    }

    /**
     * Reads the entry in the file; index 0 if there is none. A file without an entry is deleted, as a write into a bad
     * sector would fail too.
     */
    public static EntryId readAtStart(Path raft) throws IOException {
        EntryId entry = read(raft);
        try {
            if (entry.index() == 0) {
                Files.deleteIfExists(DataFiles.applied(raft));
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", DataFiles.applied(raft), Disk.reason(e));
        }
        return entry;
    }

    /** Like {@link #readAtStart}, but deletes nothing. */
    public static EntryId read(Path raft) throws IOException {
        return SmallFile.read(DataFiles.applied(raft), AppliedFile::decode).orElse(EntryId.NONE);
    }

    /** Writes the file for a node that does not run. */
    public static void write(Path raft, EntryId entry) throws IOException {
        Disk.replace(
                DataFiles.applied(raft),
                encode(entry.index(), entry.term(), ByteBuffer.allocate(BYTES)).array());
    }

    private static ByteBuffer encode(long index, long term, ByteBuffer into) {
        into.clear().putLong(index).putLong(term);
        return into.putInt(checksum(into)).flip();
    }

    private static EntryId decode(byte[] bytes) throws IOException {
        ByteBuffer found = ByteBuffer.wrap(bytes);
        if (bytes.length != BYTES || found.getInt(SUMMED_BYTES) != checksum(found)) {
            throw new IOException("its checksum differs");
        }
        return new EntryId(found.getLong(), found.getLong());
    }

    private static int checksum(ByteBuffer content) {
        CRC32C sum = new CRC32C();
        sum.update(content.slice(0, SUMMED_BYTES));
        return (int) sum.getValue();
    }

    /** Records an entry that is committed, and that this node's log has synced. */
    public void write(long entryIndex, long term) {
        index = entryIndex;
        try {
            FileChannel open = open();
            open.write(encode(entryIndex, term, bytes), 0);
            if (isSyncDue.compareAndSet(false, true)) {
                syncer.after(SYNC_DELAY_NANOS, () -> sync(open));
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /** The last index that was recorded since the start; 0 before the first. Thread-safe. */
    public long index() {
        return index;
    }

    private FileChannel open() throws IOException {
        FileChannel open = file;
        if (open == null) {
            open = Disk.createFile(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            file = open;
        }
        return open;
    }

    /** Syncs the file's content. Its name is synced with the next vote, or by the kernel. */
    private void sync(FileChannel open) {
        isSyncDue.set(false);
        try {
            open.force(false);
        } catch (ClosedChannelException e) {
            LOG.debug("the node stops, and its store has all entries", e);
        } catch (IOException e) {
            failed(e);
        }
    }

    private void failed(IOException e) {
        if (!hasFailed) {
            hasFailed = true;
            LOG.warn("cannot write {}: {}", path, Disk.reason(e));
        }
    }

    @Override
    public void close() {
        syncer.close();
        FileChannel open = file;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            failed(e);
        }
    }
}
