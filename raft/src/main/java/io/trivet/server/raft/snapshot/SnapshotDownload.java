package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.snapshot.DownloadGate.NoSpaceException;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to copy the leader's snapshot, on a thread of its own. It stops at the first part that the leader does
 * not send, or as soon as the rest does not fit on the disk. The leader then offers its snapshot again, which may be a
 * newer and smaller one, and the next attempt continues with the same {@link PartialSnapshot}.
 *
 * <p>JRaft's own copier starts over each time. It also appears finished while it still writes, and then the next one
 * works in the same directory.
 */
final class SnapshotDownload extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.raft.storage.SnapshotDownload");

    /**
     * The minimum duration of an attempt that finds no space, or corruption. The leader starts the next one with its
     * next heartbeat.
     */
    private static final Duration MIN_FAILED_ATTEMPT = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final LeaderSnapshot leader;
    private final PartialSnapshot partial;
    private final SnapshotDirectories directories;
    private final AtomicReference<CountDownLatch> waiting = new AtomicReference<>(new CountDownLatch(1));
    private volatile boolean isDone;
    private volatile @Nullable SnapshotReader reader;

    SnapshotDownload(
            Scheduler scheduler, LeaderSnapshot leader, PartialSnapshot partial, SnapshotDirectories directories) {
        this.scheduler = scheduler;
        this.leader = leader;
        this.partial = partial;
        this.directories = directories;
    }

    @Override
    public void start() {
        CompletableFuture<Void> mayRetry = new CompletableFuture<>();
        scheduler.at(scheduler.nanoTime() + MIN_FAILED_ATTEMPT.toNanos(), () -> mayRetry.complete(null));
        Threads.named("trivet-snapshot-copy").newThread(() -> run(mayRetry)).start();
    }

    /**
     * Does nothing. JRaft cancels a copy even when its leader is only silent for a moment. The member that offered the
     * snapshot keeps sending it, as long as it runs and has it; and the snapshot is of use under any leader, as its
     * entries are committed. When this node stops, its connections are closed, and the copy fails with them.
     */
    @Override
    public void cancel() {}

    /**
     * Returns once nothing more is written, or another thread calls this. JRaft blocks one thread here each time that
     * the leader offers the same snapshot, and only the last one continues with it.
     */
    @Override
    public void join() throws InterruptedException {
        CountDownLatch own = new CountDownLatch(1);
        waiting.getAndSet(own).countDown();
        if (!isDone) {
            own.await();
        }
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return reader;
    }

    /** Does nothing: JRaft closes a copy only after it has joined it. */
    @Override
    public void close() {}

    private void run(CompletableFuture<Void> mayRetry) {
        try {
            receive();
        } catch (RemotingException | InterruptedException e) {
            setError(RaftError.ECANCELED, "the copy was interrupted: %s", e.getMessage());
        } catch (CorruptException e) { // the leader has not noticed it yet
            LOG.error("the leader sends a damaged snapshot, so have another member lead: {}", e.getMessage());
            setError(RaftError.ECANCELED, "the snapshot is damaged: %s", e.getMessage());
            mayRetry.join();
        } catch (NoSpaceException e) {
            setError(RaftError.EBUSY, "%s", e.getMessage());
            mayRetry.join();
        } catch (IOException e) {
            haltNode();
            LOG.error("cannot write the snapshot that the leader sends: {}", Disk.reason(e));
        } catch (RuntimeException | Error e) {
            haltNode();
            LOG.error("cannot use the snapshot that the leader sends", e);
        } finally {
            partial.pause();
            isDone = true;
            waiting.getAndSet(new CountDownLatch(0)).countDown();
        }
    }

    /** Makes JRaft halt the node. Otherwise the leader would resend the snapshot forever. */
    private void haltNode() {
        setError(RaftError.EIO, "the snapshot cannot be written");
    }

    private void receive() throws IOException, RemotingException, InterruptedException {
        SnapshotMeta meta = leader.meta();
        partial.receive(leader, meta, directories.own());
        directories.nameReceived();
        if (directories.getLastSnapshotIndex() != meta.getLastIncludedIndex()) { // JRaft would load the one before
            throw new IOException("its directory cannot be renamed");
        }
        reader = directories.open();
    }
}
