package io.trivet.server.raft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.Corruption;
import io.trivet.server.log.CorruptLogException;
import io.trivet.server.log.LogRecord;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.OsError;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's log storage on a {@link SegmentedLog}, with metrics. It keeps the newest entry in memory: JRaft drops applied
 * entries from its own memory, and would then read the last one from disk at each append, only to learn its term.
 *
 * <p>Entries are appended by one thread and read by any. When a call reports a failure, JRaft halts the node.
 */
public final class JRaftLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftLogStorage.class);

    /**
     * After this many seconds in a row without a write although an entry is due, JRaft has stopped writing because of
     * an error.
     */
    private static final int IDLE_SECONDS = 3;

    /** How long, at least, entries can still be read after JRaft has compacted them. */
    private static final long CUT_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Scheduler scheduler;
    private final Path directory;
    private final WriteMetrics metrics;
    private final CommitIndexAdvancer commit;
    private @Nullable SegmentedLog log;
    private volatile @Nullable LogEntry newest;

    /** The last index on disk, for a thread that must not wait while the disk hangs. */
    private volatile long syncedIndex;

    private final Lock lock = new ReentrantLock();
    private final Condition written = lock.newCondition();

    /** The first index to keep at the pending compaction; 0 if none is pending. Used only by JRaft's log thread. */
    private long firstKept;

    private long cutAskedAt;

    private final DiskHealth health;
    private final Stopwatch writing;

    /** @param commit is notified of the entries that are on disk */
    public JRaftLogStorage(
            Scheduler scheduler, Path directory, WriteMetrics metrics, CommitIndexAdvancer commit, DiskHealth health) {
        this.health = health;
        this.writing = health.log();
        this.scheduler = scheduler;
        this.directory = directory;
        this.metrics = metrics;
        this.commit = commit;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        SortedMap<Long, LogEntry> configurations = new TreeMap<>();
        try {
            log = SegmentedLog.open(directory, (index, kind, data) -> {
                configurations.tailMap(index).clear();
                if (kind == EntryType.ENTRY_TYPE_CONFIGURATION_VALUE) {
                    byte[] bytes = new byte[data.remaining()];
                    data.get(bytes);
                    configurations.put(index, EntryCodec.parse(bytes));
                }
            });
        } catch (IOException e) {
            throw new IllegalStateException(
                    "the raft log cannot be opened: " + Disk.reason(e), e); // JRaft would log less about it
        }
        syncedIndex = log.lastIndex();
        // Older configurations belong to entries that a snapshot has replaced, and JRaft would prefer them to the
        // snapshot's.
        configurations
                .subMap(log.firstIndex(), log.lastIndex() + 1)
                .values()
                .forEach(entry -> options.getConfigurationManager().add(configuration(entry)));
        return true;
    }

    private static ConfigurationEntry configuration(LogEntry entry) {
        Configuration old = entry.getOldPeers() == null
                ? new Configuration()
                : new Configuration(entry.getOldPeers(), entry.getOldLearners());
        return new ConfigurationEntry(entry.getId(), new Configuration(entry.getPeers(), entry.getLearners()), old);
    }

    SegmentedLog log() {
        if (log == null) {
            throw new IllegalStateException("the log is not open");
        }
        return log;
    }

    @Override
    public long getFirstLogIndex() {
        return log().firstIndex();
    }

    /** The last index; 0 if the log is empty, as JRaft expects. */
    @Override
    public long getLastLogIndex() {
        SegmentedLog open = log();
        return open.lastIndex() < open.firstIndex() ? 0 : open.lastIndex();
    }

    /** The last index on disk. Does not wait for the disk. */
    public long syncedIndex() {
        return syncedIndex;
    }

    /** Whether the log has never had an entry. */
    boolean isNew() {
        return log().lastIndex() == 0;
    }

    /** How many bytes the entries after an index take on disk. */
    public long bytesAfter(long index) {
        return log().bytesFrom(index + 1);
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        long begun = scheduler.nanoTime();
        if (firstKept > 0 && begun - cutAskedAt > CUT_DELAY_NANOS && !cutUnlessRead()) {
            return 0;
        }
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            records.add(EntryCodec.record(entry));
        }
        writing.start();
        try {
            log().append(records);
            metrics.appended(entries.get(0).getId().getIndex(), entries.size(), begun, scheduler.nanoTime());
            health.synced(writing.nanos());
            newest = new Appended(entries.get(entries.size() - 1));
        } catch (IOException e) {
            LOG.error("cannot write to the raft log: {}", Disk.reason(e));
            return 0;
        } finally {
            hasWritten();
        }
        reportSynced(entries);
        return entries.size();
    }

    private void reportSynced(List<LogEntry> entries) {
        LogId last = entries.get(entries.size() - 1).getId();
        int first = 0;
        while (entries.get(first).getId().getTerm() != last.getTerm()) {
            first++;
        }
        commit.synced(entries.get(first).getId().getIndex(), last.getIndex(), last.getTerm());
    }

    private void hasWritten() {
        syncedIndex = log().lastIndex();
        writing.stop();
        lock.lock();
        try {
            written.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until this log has synced an entry. The followers, and with them a quorum, may have an entry before the
     * leader itself does. If the leader's store applied it then, the store could be ahead of the log after a crash.
     *
     * @param index the index of a committed entry, which JRaft has passed to this log or is about to
     * @throws StoreException when JRaft does not write to the log any more. JRaft would report that only on the apply
     *     thread, which waits here
     */
    public void awaitSynced(long index, long term) {
        if (hasSynced(index, term)) {
            return;
        }
        lock.lock();
        try {
            int idle = 0;
            while (!hasSynced(index, term)) {
                if (idle == IDLE_SECONDS) {
                    throw new StoreException("this node's raft log does not take them");
                }
                idle = written.await(1, TimeUnit.SECONDS) || writing.isRunning() ? 0 : idle + 1;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted", e);
        } finally {
            lock.unlock();
        }
    }

    /** The total nanoseconds that the log has spent writing since the node's start. */
    long writingNanos() {
        return writing.totalNanos();
    }

    /**
     * For how many nanoseconds this log has been writing entries that a quorum has synced meanwhile; 0 when it delays
     * nothing.
     *
     * @param committed the last committed entry
     */
    public long holdsUpFor(long committed) {
        return committed <= syncedIndex ? 0 : writing.nanos();
    }

    /**
     * If the log's last entry is of the same term, the log has everything that this term's leader appended before
     * (Ongaro's dissertation, 3.5).
     */
    private boolean hasSynced(long index, long term) {
        LogEntry last = newest;
        return (last != null && last.getId().getTerm() == term)
                ? index <= last.getId().getIndex()
                : getTerm(index) == term;
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** The entry at an index; null if there is none, or it cannot be read. */
    public @Nullable RaftEntry intactEntry(long index) {
        LogEntry entry = getEntry(index);
        return entry instanceof Unreadable ? null : EntryCodec.view(entry);
    }

    /**
     * Reads an entry; only JRaft may call this. Null only when the log does not have the entry; {@link Unreadable}
     * after any failure. Waits for a shortage of memory to pass, as for a slow disk: JRaft has no way to retry.
     */
    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogEntry last = newest;
        if (last != null && last.getId().getIndex() == index) {
            return last;
        }
        try {
            byte[] record = read(index);
            LogEntry entry = EntryCodec.parse(record);
            if (record != null && entry == null) {
                throw new IOException("its record is no entry");
            }
            return entry;
        } catch (IOException e) {
            LOG.error("cannot read index {} of the raft log: {}", index, Disk.reason(e));
            if (e instanceof CorruptLogException || Disk.isUnreadable(e)) {
                health.reportCorruption(
                        Corruption.of(Corruption.Kind.LOG, "the raft log cannot be read: " + Disk.reason(e)));
            }
            return new Unreadable(index);
        }
    }

    private byte @Nullable [] read(long index) throws IOException {
        try {
            return log().read(index);
        } catch (IOException e) {
            if (!OsError.SHORTAGE.caused(e)) {
                throw e;
            }
            return health.reread(log(), index);
        }
    }

    /**
     * The term of an entry; 0 only if the log does not have it. JRaft itself takes terms from {@link #getEntry}.
     *
     * @throws StoreException when it cannot be read
     */
    @Override
    @SuppressWarnings("deprecation") // JRaft deprecates it, but its interface still has it
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        if (entry instanceof Unreadable) {
            throw new StoreException("index " + index + " of the raft log cannot be read");
        }
        return entry == null ? 0 : entry.getId().getTerm();
    }

    /**
     * Compacts the log, after a short delay. Another of JRaft's threads may have found that an entry is in the log, and
     * not have read it yet, to send it to a member that is behind. JRaft would halt the node if it was gone by then.
     * After a snapshot of the leader nothing is left to be read.
     */
    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        boolean done = cutUnlessRead();
        firstKept = firstIndexKept;
        cutAskedAt = scheduler.nanoTime();
        return done && (firstIndexKept <= log().lastIndex() + 1 || cutPrefix());
    }

    /** Runs the pending compaction, unless a read is waiting for memory: that may take longer than the delay. */
    private boolean cutUnlessRead() {
        return health.isRereading() || cutPrefix();
    }

    private boolean cutPrefix() {
        long first = firstKept;
        firstKept = 0;
        return first == 0 || cut(() -> log().truncatePrefix(first));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        newest = null;
        commit.truncated();
        log().truncateSuffix(lastIndexKept);
        syncedIndex = lastIndexKept;
        return true;
    }

    @Override
    public boolean reset(long nextLogIndex) {
        newest = null;
        firstKept = 0;
        commit.truncated();
        return cut(() -> log().restart(nextLogIndex));
    }

    private boolean cut(IORunnable cut) {
        writing.start();
        try {
            cut.run();
            return true;
        } catch (ClosedChannelException e) {
            LOG.debug("the node stops, and cuts its log after the next snapshot", e);
            return false;
        } catch (IOException e) {
            LOG.error("cannot cut the raft log: {}", Disk.reason(e));
            return false;
        } finally {
            hasWritten();
        }
    }

    @Override
    public void shutdown() {
        try {
            log().close();
        } catch (IOException e) {
            LOG.warn("cannot close the raft log: {}", Disk.reason(e));
        }
    }

    /**
     * Stands for an entry that cannot be read, and makes JRaft halt the node. JRaft would take null for term 0, and
     * report no error: a follower would see a conflict with its leader, and a leader would keep the lock of a
     * replicator forever.
     */
    private static final class Unreadable extends LogEntry {
        Unreadable(long index) {
            super(EntryType.ENTRY_TYPE_UNKNOWN);
            getId().setIndex(index);
        }

        @Override
        public boolean isCorrupted() {
            return true;
        }
    }

    /**
     * An entry that is still in memory. JRaft verifies the checksum each time it uses an entry; here it need not be
     * computed again.
     */
    private static final class Appended extends LogEntry {
        Appended(LogEntry entry) {
            super(entry.getType());
            setId(entry.getId());
            setPeers(entry.getPeers());
            setOldPeers(entry.getOldPeers());
            setLearners(entry.getLearners());
            setOldLearners(entry.getOldLearners());
            setData(entry.getData());
            if (entry.hasChecksum()) {
                setChecksum(entry.getChecksum());
            }
        }

        @Override
        public boolean isCorrupted() {
            return false;
        }
    }
}
