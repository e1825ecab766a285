package io.trivet.server.service.watch;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.statemachine.ChangeListener;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.changes.KeyChange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers each new revision to the watches that keep up. The apply thread only hands the changes over; when too many
 * are pending, they are dropped, and all watches read them from the store. Everything else runs on one thread.
 */
final class LiveChanges implements ChangeListener {

    /** A watch that is further behind reads the store. */
    private static final long MAX_REPLAYED = Watch.MAX_PENDING;

    private final LongSupplier newest;
    private final StoreReads reads;
    private final LongConsumer rewritten;
    private final Executor thread;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean dropped = new AtomicBoolean();
    private final WatchIndex index = new WatchIndex();
    private final RecentChanges recent;
    private final long maxWaitingBytes;

    /** Whether there is a watch. */
    private volatile boolean active;

    /** The last revision delivered to the live watches whose keys it changed. */
    private volatile long position;

    /**
     * @param newest the store's revision
     * @param bytes the memory for changes
     * @param rewritten receives {@link #rewritten}, before any watch receives a later change
     */
    LiveChanges(Scheduler scheduler, LongSupplier newest, StoreReads reads, long bytes, LongConsumer rewritten) {
        this.maxWaitingBytes = bytes / 8 * 5;
        this.recent = new RecentChanges(bytes - maxWaitingBytes);
        this.rewritten = rewritten;
        this.thread = scheduler.pool("trivet-watches", 1);
        this.newest = newest;
        this.reads = reads;
    }

    long position() {
        return position;
    }

    @Override
    public void changed(List<KeyChange> changes) {
        if (!active) {
            return;
        }
        long bytes = KeyChange.totalBytes(changes);
        if (waitingBytes.addAndGet(bytes) > maxWaitingBytes) {
            waitingBytes.addAndGet(-bytes);
            replaced();
            return;
        }
        thread.execute(() -> {
            waitingBytes.addAndGet(-bytes);
            take(changes);
        });
    }

    @Override
    public boolean wantsChanges() {
        return active;
    }

    /** Larger batches are always dropped, so they need no previous records. */
    @Override
    public boolean needsPrevious(long bytes) {
        return bytes <= maxWaitingBytes;
    }

    /** Sends all watches to the store, because changes were dropped or the store's content was replaced. */
    @Override
    public void replaced() {
        if (active && dropped.compareAndSet(false, true)) {
            thread.execute(() -> {
                dropped.set(false);
                skipTo(newest.getAsLong());
            });
        }
    }

    @Override
    public void rewritten(long revision) {
        thread.execute(() -> rewritten.accept(revision));
    }

    private void take(List<KeyChange> changes) {
        for (List<KeyChange> revision : ChangeSet.byRevision(changes)) {
            ChangeSet set = new ChangeSet(revision, false);
            if (set.revision() > position) {
                skipTo(set.revision() - 1);
                deliver(set, index.find(revision));
                position = set.revision();
            }
        }
    }

    private void deliver(ChangeSet set, Set<Watch> watching) {
        if (set.bytes() <= RecentChanges.MAX_SET_BYTES) {
            recent.add(List.of(set));
            watching.forEach(watch -> watch.add(set));
        } else { // a large revision is read from the store, in parts
            recent.clear();
            watching.forEach(watch -> watch.missed(set.revision()));
        }
    }

    /** Makes all watches read the revisions up to this one from the store. */
    private void skipTo(long revision) {
        if (revision > position) {
            index.all().forEach(watch -> watch.missed(position + 1));
            recent.clear();
            position = revision;
        }
    }

    /** Continues a watch from its position: from memory if it is close enough, or else from the store. */
    void join(Watch watch) {
        thread.execute(() -> {
            if (watch.isClosed()) {
                return;
            } else if (!active) {
                active = true;
                skipTo(newest.getAsLong()); // earlier changes were not handed over
            }
            index.add(watch);
            List<ChangeSet> since = since(watch);
            if (since == null) {
                reads.read(watch);
            } else {
                watch.joined(since);
            }
        });
    }

    /** The recent changes that a watch needs to become live; null if it has to read the store. */
    private @Nullable List<ChangeSet> since(Watch watch) {
        ChangePosition from = watch.position();
        if (from.ordinal() > 0 || from.revision() <= position - MAX_REPLAYED) {
            return null;
        } else if (from.revision() > position) {
            return List.of();
        }
        Deque<ChangeSet> since = new ArrayDeque<>();
        Iterator<ChangeSet> latestFirst = recent.sets().descendingIterator();
        while (latestFirst.hasNext()) {
            ChangeSet set = latestFirst.next();
            if (set.concerns(watch.keys())) {
                since.push(set);
            }
            if (set.revision() == from.revision()) {
                return List.copyOf(since);
            }
        }
        return null;
    }

    /** Runs a task once all changes handed over so far have been delivered. */
    void afterwards(Runnable task) {
        thread.execute(task);
    }

    void remove(Watch watch) {
        thread.execute(() -> {
            index.remove(watch);
            if (index.all().isEmpty()) {
                active = false;
                recent.clear();
            }
        });
    }
}
