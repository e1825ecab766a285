package io.trivet.server.raft.read;

import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.storage.LogState;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Asks the leader for its commit index when it has nothing further to send. A JRaft follower learns it only from the next
 * entries or the next heartbeat. So a watch, or a read that waits, would hear of a lone write about 50 ms later on a
 * follower than on the leader; with this probe it takes about 1 ms.
 *
 * <p>A follower asks only while clients wait for changes, and only about entries that nothing has followed. Thread-safe;
 * one request at a time.
 */
final class CommitProbe {
    /** The leader needs about as long until it has heard from a majority. Under load, further entries bring the commit index along. */
    private static final long DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(300);

    private final RaftNode node;
    private final Store store;
    private final LogState log;
    private final ReadBarrier barrier;
    private final Duration timeout;
    private final TimerThread timer;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile long lastSynced;

    /**
     * @param store knows whether clients wait for changes
     * @param barrier its round raises the commit index to the leader's
     * @param timeout of such a round
     */
    CommitProbe(RaftNode node, Store store, LogState log, ReadBarrier barrier, Duration timeout, TimerThread timer) {
        this.node = node;
        this.store = store;
        this.log = log;
        this.barrier = barrier;
        this.timeout = timeout;
        this.timer = timer;
    }

    /** The log is on disk up to this entry. Called by the thread that appends. */
    public void synced(long index) {
        lastSynced = index;
        checkSoon(index);
    }

    private void checkSoon(long index) {
        if (store.isAwaited() && !node.isLeader() && running.compareAndSet(false, true)) {
            timer.after(DELAY_NANOS, () -> check(index));
        }
    }

    private void check(long index) {
        if (log.commitIndex() >= index) {
            goOn();
            return;
        }
        barrier.probe(timeout).whenComplete((done, failure) -> {
            if (failure == null) {
                goOn();
            } else { // the next leader will send entries
                running.set(false);
            }
        });
    }

    private void goOn() {
        running.set(false);
        long last = lastSynced;
        if (log.commitIndex() < last) {
            checkSoon(last);
        }
    }
}
