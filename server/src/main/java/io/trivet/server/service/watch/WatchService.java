package io.trivet.server.service.watch;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Throttle;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens watches, and fails them all when this node can no longer serve them. Thread-safe; no method blocks. */
public final class WatchService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchService.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** The maximum memory for changes. More would make no watch faster. */
    private static final long MAX_CHANGE_BYTES = 32 << 20;

    private final Scheduler scheduler;
    private final StoreAccess access;
    private final Store store;
    private final WatchQuota quota;
    private final Throttle warnings;
    private final Duration leaderTimeout;
    private final StoreReads reads;
    private final LiveChanges live;
    private final TimerThread timer;
    private final AtomicLong begun = new AtomicLong();

    private final Map<Watch, Terms> open = new ConcurrentHashMap<>();

    private volatile boolean stopping;

    /** When {@link #checkLeader} ran last. Used by its thread alone. */
    private long checkedAt;

    /** Since when this node could have confirmed a leader: it was not paused, as by SIGSTOP. */
    private volatile long awakeSince;

    /**
     * The conditions under which a watch fails.
     *
     * @param leaderTimeout how long this node may be without a leader; null for no limit
     */
    private record Terms(Watcher watcher, @Nullable Duration leaderTimeout) {}

    /** @param leaderTimeout how long this node may be without a leader before the watches of {@link #open} fail */
    public WatchService(
            Scheduler scheduler,
            StoreAccess access,
            Store store,
            WatchQuota quota,
            Duration leaderTimeout,
            Metrics metrics) {
        this.scheduler = scheduler;
        this.access = access;
        this.store = store;
        this.quota = quota;
        this.warnings = new Throttle(scheduler, Duration.ofMinutes(1));
        this.leaderTimeout = leaderTimeout;
        long bytes = Math.min(MAX_CHANGE_BYTES, access.memory().budget().changeBytes());
        this.reads = new StoreReads(scheduler, access, store, bytes / 3);
        this.live = new LiveChanges(scheduler, store::revision, reads, bytes - bytes / 3, this::rewritten);
        this.timer = scheduler.timer("trivet-watch-timer");
        this.checkedAt = scheduler.nanoTime();
        this.awakeSince = checkedAt;
        metrics.gauge("trivet.watches", "Open watches", open, Map::size);
        store.listen(live);
        timer.every(CHECK_INTERVAL, this::checkLeader);
        timer.every(CHECK_INTERVAL, this::checkAllowed);
    }

    /**
     * Opens a watch at a revision that includes every write acknowledged before the call.
     *
     * @param options those of a linearizable read
     * @return the watch, which the caller must close; or fails with {@link FailureException}
     */
    public CompletableFuture<Watch> open(WatchRequest request, Watcher watcher, ReadOptions options, Executor thread) {
        // The revision is read on the thread that confirms it: a write that the client sends meanwhile comes after it.
        return access.whenFresh(options, thread, Runnable::run, () -> {
                    if (request.withState()) {
                        access.requireNoMigration(ReadOptions.Consistency.LINEARIZABLE);
                    }
                    return store.revision();
                })
                .thenApplyAsync(newest -> begin(request, newest, new Terms(watcher, leaderTimeout)), thread);
    }

    /**
     * The revision at which {@link #openHere} starts a watch that is requested now: see
     * {@link StoreAccess#position}.
     */
    public CompletableFuture<Long> here(Executor thread) {
        return access.position(thread);
    }

    /**
     * Opens a watch at this node's revision when the request arrived. So the watch delivers each write that its client
     * sends after the request, even if the client does not wait for the response. Needs no leader.
     *
     * @param leaderTimeout how long this node may be without a leader before the watch fails; null for no limit
     * @param here what {@link #here} returned at that time; the result completes as that future does
     * @return the watch, which the caller must close; or fails with {@link FailureException}
     */
    public CompletableFuture<Watch> openHere(
            WatchRequest request, Watcher watcher, @Nullable Duration leaderTimeout, CompletableFuture<Long> here) {
        Terms terms = new Terms(watcher, leaderTimeout);
        return lacksLeader(terms)
                ? access.refuse(withoutLeader())
                : here.thenApply(newest -> begin(request, newest, terms));
    }

    private FailureException counted(FailureException refusal) {
        access.refuse(refusal);
        return refusal;
    }

    /** The store's revision. */
    public long revision() {
        return store.revision();
    }

    /** The revision up to which live watches have received everything. */
    public long position() {
        return live.position();
    }

    /** Runs a task once {@link #position} has reached the changes that watches have received so far. */
    public void whenInStep(Runnable task) {
        live.afterwards(task);
    }

    private Watch begin(WatchRequest request, long newest, Terms terms) {
        if (!terms.watcher().allowed().getAsBoolean()) {
            throw FailureException.tokenInvalidated();
        }
        long firstChange = request.resumption() == null ? store.firstChange() : store.clientCompacted() + 1;
        WatchStart start = WatchStart.of(request, newest, store.compactedRevision(), firstChange);
        try {
            quota.take(request.keys(), terms.watcher());
        } catch (FailureException full) {
            if (warnings.admits()) {
                LOG.warn("watches are refused: {}", full.getMessage());
            }
            throw counted(full);
        }
        Watch watch = new Watch(
                begun.incrementAndGet(), request, start, terms.watcher().allowed(), live, reads, this::closed);
        open.put(watch, terms);
        if (stopping) {
            watch.fail(stopped());
        }
        return watch;
    }

    private static FailureException stopped() {
        return FailureException.unavailable(Cause.STOPPING, "this node is shutting down; ask another");
    }

    private void closed(Watch watch) {
        Terms terms = open.remove(watch);
        if (terms != null) {
            quota.release(watch.keys(), terms.watcher());
            live.remove(watch);
            if (open.isEmpty()) {
                reads.evictPages();
            }
        }
    }

    private void rewritten(long revision) {
        open.keySet().forEach(watch -> watch.rewritten(revision));
    }

    /**
     * Fails the watches that require a leader. Without one, this node does not know what it misses; another node may
     * have one.
     */
    private void checkLeader() {
        long now = scheduler.nanoTime();
        if (now - checkedAt > 2 * CHECK_INTERVAL.toNanos()) {
            awakeSince = now;
        }
        checkedAt = now;
        open.forEach((watch, terms) -> {
            if (lacksLeader(terms)) {
                watch.fail(withoutLeader());
            }
        });
    }

    private boolean lacksLeader(Terms terms) {
        Duration leaderTimeout = terms.leaderTimeout();
        if (leaderTimeout == null) {
            return false;
        }
        Duration silence = access.timeWithoutContact();
        return silence != null
                && silence.compareTo(leaderTimeout) > 0
                && scheduler.nanoTime() - awakeSince > leaderTimeout.toNanos();
    }

    private static FailureException withoutLeader() {
        return FailureException.noLeader("this node has had no leader for a while");
    }

    private void checkAllowed() {
        open.forEach((watch, terms) -> {
            if (!terms.watcher().allowed().getAsBoolean()) {
                watch.fail(FailureException.tokenInvalidated());
            }
        });
    }

    /** Fails all watches, so that their clients resume on another node, and refuses new ones. */
    @Override
    public void close() {
        stopping = true;
        timer.close();
        open.keySet().forEach(watch -> watch.fail(stopped()));
    }
}
