package io.trivet.client;

import io.trivet.client.http.Transport;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * A local copy of a range, which follows all its changes. Reads make no request. Thread-safe.
 *
 * <pre>{@code
 * Cache config = client.cache(Range.prefix("config/"));
 * String db = config.get("config/db").map(KeyValue::text).orElse("localhost");
 *
 * config.awaitRevision(client.put("config/db", "db2")); // now get() returns this write, or a later one
 * }</pre>
 *
 * <p><b>It always shows the range as it was at one revision.</b> A transaction's changes appear together. It reloads the range
 * after a compaction, and when the cluster was restored, taken over or replaced. It then shows the old records until the new ones are
 * complete, and needs memory for both. Two calls of {@link #get} may see different revisions: read related keys from one {@link #snapshot}.
 *
 * <p><b>Its reads may be stale.</b> During an outage it keeps its records, and keeps trying to reconnect. {@link #staleness} bounds their
 * age.
 */
public final class Cache implements AutoCloseable {
    /** The watch usually delivers a write sooner than this after its response. */
    private static final Duration PROBE_DELAY = Duration.ofMillis(20);

    /** The state of a cache. */
    public enum State {
        /** The staleness is within {@link CacheOptions#staleAfter}. */
        CURRENT,
        /** The staleness is above that, or the records are a former cluster's. The cache still serves them, and tries to catch up. */
        STALE,
        /** The cache or its client is closed. It still serves its last records. */
        CLOSED
    }

    /**
     * All records of the range at one revision.
     *
     * @param revision the revision of the store
     * @param records the records by their keys, in the order of a list
     */
    public record Snapshot(long revision, Map<String, KeyValue> records) {
        /** Copies the map. */
        public Snapshot {
            records = Collections.unmodifiableMap(new LinkedHashMap<>(records));
        }
    }

    private final Recipes recipes;
    private final Transport transport;
    private final Range range;
    private final Duration staleAfter;
    private final Runnable onReload;
    private final CachedRecords records;
    private final CacheFeed feed;
    private final Reporter<State> reporter;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Object freshness = new Object();

    /** The records have all writes that were acknowledged before this time. */
    private volatile long freshNanos;

    private Future<?> staleTimer = CompletableFuture.completedFuture(null);

    private Cache(Recipes recipes, Range range, CacheOptions options) {
        this.recipes = recipes;
        this.transport = recipes.transport;
        this.range = Objects.requireNonNull(range, "range");
        this.staleAfter = options.staleAfter();
        this.onReload = options.reloadListener();
        this.freshNanos = transport.nanoTime();
        this.records = new CachedRecords(transport::incarnation);
        this.feed = new CacheFeed(recipes, range, records, options.changeListener(), new FeedObserver());
        this.reporter = new Reporter<>("the cache of", range, options, transport.callbacks(), this::state);
    }

    static Cache open(Recipes recipes, Range range, CacheOptions options) {
        Cache cache = new Cache(recipes, range, options);
        cache.feed.start().thenAccept(cache::limitFirstLoad);
        cache.closed.thenRun(recipes.transport.atClose(cache::close));
        cache.scheduleCheck();
        try {
            Blocking.read(cache.loaded);
            return cache;
        } catch (RuntimeException e) {
            cache.close();
            throw e;
        }
    }

    /**
     * Fails the first load once it has got no further for the timeout, as a watch would reconnect for ever. A large range may take longer
     * as a whole, and so may the listener that receives it.
     */
    private void limitFirstLoad(Watch watch) {
        if (loaded.isDone()) {
            return;
        }
        boolean hasRecords = records.revision() != CachedRecords.NONE;
        Duration left = hasRecords ? recipes.timeout : recipes.timeout.minus(watch.stalledFor());
        if (left.compareTo(Duration.ZERO) > 0) {
            transport.after(left, () -> limitFirstLoad(watch));
        } else {
            loaded.completeExceptionally(new TrivetException("the cache has timed out: its load got no further for "
                    + recipes.timeout.toMillis() + " ms; does a proxy buffer or cut the response of /v1/watch?"));
        }
    }

    private final class FeedObserver implements CacheFeed.Observer {
        @Override
        public void loaded(long askedNanos) {
            boolean isFirst = loaded.complete(null);
            confirm(askedNanos);
            try {
                if (!isFirst) {
                    onReload.run();
                }
            } catch (Throwable e) { // a listener may throw anything, declared or not
                listenerFailed(e);
            }
        }

        @Override
        public void watchFailed(Throwable failure) {
            failed(failure);
        }

        @Override
        public void listenerFailed(Throwable failure) {
            reporter.failed(failure);
        }
    }

    private void failed(Throwable failure) {
        if (!loaded.completeExceptionally(failure) && state() != State.CLOSED) {
            reporter.failed(failure);
        }
    }

    /**
     * Returns a key's record, or empty if it has none.
     *
     * @throws IllegalArgumentException if the key is outside the cache's range
     */
    public Optional<KeyValue> get(String key) {
        if (!range.contains(key)) {
            throw new IllegalArgumentException(
                    key + " is outside the cache of " + range + "; pass the whole key, or read it with the client");
        }
        return records.get(key);
    }

    /** Returns all records, in a time proportional to their number. */
    public Snapshot snapshot() {
        return records.snapshot();
    }

    /** Returns the store's revision at which the range had exactly these records. */
    public long revision() {
        return records.revision();
    }

    /** Returns the cluster incarnation that the records and their revision are of; empty if the responses name none. */
    public String incarnation() {
        return records.incarnation();
    }

    /**
     * Returns an upper bound on the age of the records: they have every write that was acknowledged longer ago than this. The bound comes
     * from periodic linearizable reads. So it is up to three quarters of {@link CacheOptions#staleAfter} in a healthy cluster, although
     * changes arrive within milliseconds.
     */
    public Duration staleness() {
        long fresh = freshNanos;
        return Duration.ofNanos(transport.nanoTime() - fresh);
    }

    /** Returns the state at this moment, without a request. */
    public State state() {
        if (closed.isDone() || transport.isClosed()) {
            return State.CLOSED;
        }
        return staleness().compareTo(staleAfter) < 0 && !records.areOfFormerCluster() ? State.CURRENT : State.STALE;
    }

    /**
     * Waits until the cache has this revision or a later one. The revision need not have changed the range.
     *
     * @throws TrivetException after the client's timeout, if the thread is interrupted, or if the cache is closed
     */
    public void awaitRevision(long revision) {
        if (!awaitRevision(revision, recipes.timeout)) {
            throw notReached(revision);
        }
    }

    /**
     * Waits until the cache has this revision or a later one, for at most the timeout.
     *
     * @return false after the timeout, or if the cache is closed
     * @throws TrivetException if the thread is interrupted
     */
    public boolean awaitRevision(long revision, Duration timeout) {
        return Blocking.read(reach(revision, PROBE_DELAY, Objects.requireNonNull(timeout, "timeout")));
    }

    /**
     * Waits until the cache has every write that was acknowledged before this call, including deletions and the writes of other clients.
     * It costs a linearizable read.
     *
     * @throws TrivetException if that read fails, or as {@link #awaitRevision(long)} does
     */
    public void sync() {
        long asked = transport.nanoTime();
        awaitRevision(Blocking.read(clusterRevision()));
        confirm(asked);
    }

    private TrivetException notReached(long revision) {
        return new TrivetException("the cache " + (closed.isDone() ? "is closed" : "has timed out") + " at revision "
                + records.revision() + ", before it had " + revision);
    }

    /** Waits for a revision. Completes with false after the timeout, or when the cache is closed. */
    private CompletableFuture<Boolean> reach(long revision, Duration probeDelay, Duration timeout) {
        CompletableFuture<Void> reached = feed.reach(revision, probeDelay);
        CompletableFuture<Boolean> wait = reached.handle((done, cancelled) -> cancelled == null);
        if (!wait.isDone()) {
            Future<?> timer = transport.after(timeout, () -> reached.cancel(false));
            wait.whenComplete((isReached, interrupted) -> {
                timer.cancel(false);
                reached.cancel(false);
            });
        }
        return wait;
    }

    /**
     * Reads the cluster's revision. A linearizable read is never below a revision that was known before it, unless another
     * cluster has the addresses now. That is the only sign of it if the nodes name no incarnation.
     */
    private CompletableFuture<Long> clusterRevision() {
        String incarnation = records.incarnation();
        long known = records.revision();
        return recipes.client.list(range, o -> o.limit(1).keysOnly()).thenApply(page -> {
            if (page.revision() < known && (incarnation.isEmpty() || incarnation.equals(transport.incarnation()))) {
                feed.reload();
                throw new TrivetException("the cluster went back from revision " + known + " to " + page.revision()
                        + ", so the cache reloads");
            }
            return page.revision();
        });
    }

    private void scheduleCheck() {
        transport.after(staleAfter.dividedBy(4), this::check);
    }

    /**
     * Renews the staleness bound with a read that a quorum confirms. A watch's silence proves nothing: its node may be
     * partitioned, or lag.
     */
    private void check() {
        if (closed.isDone()) {
            return;
        }
        long asked = transport.nanoTime();
        clusterRevision().whenComplete((revision, failure) -> {
            scheduleCheck();
            refresh();
            if (failure != null) {
                failed(failure);
                return;
            }
            reach(revision, staleAfter.dividedBy(2), staleAfter).thenAccept(isReached -> {
                if (isReached) {
                    confirm(asked);
                }
            });
        });
    }

    private void confirm(long askedNanos) {
        synchronized (freshness) {
            if (askedNanos - freshNanos > 0) {
                freshNanos = askedNanos;
            }
            staleTimer.cancel(false);
            staleTimer = transport.after(staleAfter.minus(staleness()), this::refresh);
        }
        refresh();
    }

    /** Reports the state, unless the cache has not opened. */
    private void refresh() {
        if (loaded.isDone() && !loaded.isCompletedExceptionally()) {
            reporter.refresh();
        }
    }

    /** Stops following the range. */
    @Override
    public void close() {
        closed.complete(null);
        feed.close();
        loaded.completeExceptionally(new TrivetException("the client is closed"));
        records.close();
        refresh();
    }
}
