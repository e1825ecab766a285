package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.Corruption;
import io.trivet.server.log.RecordSource;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.Shortage;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node's disk hangs, is slow, or has corrupted a file. Thread-safe; only {@link #reportCorruption} and
 * {@link #reread} wait for the disk.
 */
public final class DiskHealth {

    private static final Logger LOG = LoggerFactory.getLogger(DiskHealth.class);

    /** A call that takes longer is reported as hanging. */
    private static final long HANG_NANOS = Duration.ofSeconds(2).toNanos();

    /** A sync of up to this duration never counts as slow. */
    public static final Duration SLOW_SYNC = Duration.ofMillis(100);

    /** A sync is slow if it takes more than this many times as long as another member's. */
    public static final int SLOWER = 10;

    /** The number of recent syncs in the median. One or two slow ones do not make a slow disk. */
    private static final int SYNCS = 5;

    private final Scheduler scheduler;
    private final Stopwatch log;
    private final Stopwatch vote;
    private final Stopwatch apply;
    private final Stopwatch idle;
    private final Set<Stopwatch> rereads = ConcurrentHashMap.newKeySet();
    private final AtomicLongArray syncNanos = new AtomicLongArray(SYNCS);
    private final AtomicLong syncs = new AtomicLong();
    private final AtomicReference<@Nullable Corruption> corruption = new AtomicReference<>();

    private volatile Consumer<Corruption> listener = found -> {};

    public DiskHealth(Scheduler scheduler) {
        this.scheduler = scheduler;
        log = new Stopwatch(scheduler);
        vote = new Stopwatch(scheduler);
        apply = new Stopwatch(scheduler);
        idle = new Stopwatch(scheduler);
    }

    /** Runs while the log is written. */
    public Stopwatch log() {
        return log;
    }

    /** Runs while the term and the vote are written. JRaft holds its lock meanwhile. */
    public Stopwatch vote() {
        return vote;
    }

    /** Runs while the apply thread reads or writes the store. */
    public Stopwatch apply() {
        return apply;
    }

    /** Runs while the disk is probed because the log has nothing to write. */
    public Stopwatch idle() {
        return idle;
    }

    /** Retries a read of the log until a shortage of memory has passed. The wait counts as a hanging call. */
    byte @Nullable [] reread(RecordSource records, long index) throws IOException {
        Stopwatch waiting = new Stopwatch(scheduler);
        waiting.start();
        rereads.add(waiting);
        try {
            return Shortage.retry(() -> Optional.ofNullable(records.read(index)))
                    .orElse(null);
        } finally {
            rereads.remove(waiting);
        }
    }

    boolean isRereading() {
        return !rereads.isEmpty();
    }

    /** Records how long the log took to write and sync entries. */
    public void synced(long nanos) {
        syncNanos.set((int) (syncs.getAndIncrement() % SYNCS), nanos);
    }

    /** The number of syncs of the log. */
    public long syncs() {
        return syncs.get();
    }

    /** The median time of the log's last syncs; zero before there are enough. */
    public Duration syncTime() {
        long[] last = new long[SYNCS];
        Arrays.setAll(last, syncNanos::get);
        Arrays.sort(last);
        return Duration.ofNanos(last[SYNCS / 2]);
    }

    /** Whether a disk with one {@link #syncTime} is slow compared with a disk with another. */
    public static boolean isSlow(Duration syncTime, Duration other) {
        return syncTime.compareTo(SLOW_SYNC) > 0 && syncTime.compareTo(other.multipliedBy(SLOWER)) > 0;
    }

    /** Reports a corrupt file of the store. */
    public void reportCorruption(CorruptException found) {
        reportCorruption(Corruption.of(Corruption.Kind.STORE, found.getMessage()));
    }

    /** Reports a corrupt file that was found before any request needed it. */
    public void reportCorruption(Corruption found) {
        if (corruption.get() == null) {
            listener.accept(found); // before the node may exit for it
        }
        if (corruption.compareAndSet(null, found)) {
            LOG.error("this node's data is damaged: {}", found.detail());
        }
    }

    /** @param noted runs on the thread that finds the first corruption, which has just read the disk */
    public void onCorruption(Consumer<Corruption> noted) {
        listener = noted;
    }

    /** The first corruption that was found; null if there is none. */
    public @Nullable Corruption corruption() {
        return corruption.get();
    }

    /** What hangs, as a phrase to follow a node's name and a colon; empty when nothing does. */
    public String hang() {
        long disk = Math.max(Math.max(log.nanos(), vote.nanos()), idle.nanos());
        long store = apply.nanos();
        long read = rereads.stream().mapToLong(Stopwatch::nanos).max().orElse(0);
        if (disk > HANG_NANOS) {
            return "its disk hangs, and has not finished a sync for " + TimeUnit.NANOSECONDS.toSeconds(disk) + " s";
        } else if (read > HANG_NANOS) {
            return "its machine is short of memory, and it has not been able to read its raft log for "
                    + TimeUnit.NANOSECONDS.toSeconds(read) + " s";
        }
        return store > HANG_NANOS
                ? "its disk hangs or is overloaded, and its store has applied nothing for "
                        + TimeUnit.NANOSECONDS.toSeconds(store) + " s"
                : "";
    }
}
