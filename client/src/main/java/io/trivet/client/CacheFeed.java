package io.trivet.client;

import io.trivet.client.WatchEvent.Change;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of a {@link Cache} up to date with a watch, and replaces that watch when it fails. A reload fills a second map, so
 * readers never see a part of it. Thread-safe; no method blocks.
 */
final class CacheFeed {
    /** How long the watch may lack a change that a probe has seen, without any progress. */
    private static final Duration STALL = Duration.ofSeconds(1);

    private final Recipes recipes;
    private final Range range;
    private final CachedRecords records;
    private final @Nullable Consumer<WatchEvent> onChange;
    private final Observer observer;

    /** Serializes events, as a replaced watch may still be handling its last one. */
    private final Object applying = new Object();

    /** The current subscription; null once the feed is closed. */
    private final AtomicReference<@Nullable Subscription> current = new AtomicReference<>();

    /** Receives the feed's events. No method may block. */
    interface Observer {
        /** @param askedNanos the records have all writes that were acknowledged before this time */
        void loaded(long askedNanos);

        void watchFailed(Throwable failure);

        void listenerFailed(Throwable failure);
    }

    CacheFeed(
            Recipes recipes,
            Range range,
            CachedRecords records,
            @Nullable Consumer<WatchEvent> onChange,
            Observer observer) {
        this.recipes = recipes;
        this.range = range;
        this.records = records;
        this.onChange = onChange;
        this.observer = observer;
    }

    /** Returns the watch of the first load, once it has opened. If it cannot open, only the observer learns of that. */
    CompletableFuture<Watch> start() {
        Subscription first = new Subscription(CachedRecords.NONE, "");
        current.set(first);
        first.open();
        return first.opened;
    }

    /** Loads all records again, unless a load is in progress. */
    void reload() {
        Subscription old = current.get();
        if (old != null && !old.isLoading) {
            replace(old, CachedRecords.NONE);
        }
    }

    /**
     * Leaves a node that is frozen or partitioned. It does so once for each revision, as the next change may just be
     * large.
     */
    private void resumeIfStillAt(long revision) {
        Subscription old = current.get();
        if (old != null && !old.isLoading && records.revision() == revision && old.resumesAfter != revision) {
            replace(old, revision);
        }
    }

    private void replace(Subscription old, long resumesAfter) {
        Subscription next = new Subscription(resumesAfter, records.incarnation());
        if (current.compareAndSet(old, next)) {
            old.closed.complete(null);
            next.open();
        }
    }

    void close() {
        Subscription last = current.getAndSet(null);
        if (last != null) {
            last.closed.complete(null);
        }
    }

    /** One watch. */
    private final class Subscription {
        final CompletableFuture<Void> closed = new CompletableFuture<>();
        final long resumesAfter;
        volatile boolean isLoading;
        private final String resumesIn;

        /** Completes just after the watch has opened, which may be after its first event has come. */
        private final CompletableFuture<Watch> opened = new CompletableFuture<>();

        private final long askedNanos = recipes.transport.nanoTime();
        private NavigableMap<byte[], KeyValue> loading = CachedRecords.newMap();

        /** @param resumesAfter {@link CachedRecords#NONE} to begin with all records */
        Subscription(long resumesAfter, String resumesIn) {
            this.resumesIn = resumesIn;
            this.resumesAfter = resumesAfter;
            this.isLoading = resumesAfter == CachedRecords.NONE;
        }

        void open() {
            watch(o -> (isLoading ? o.initial() : o.from(resumesAfter + 1, resumesIn)).progress(), this::accept, closed)
                    .thenCompose(watch -> {
                        CompletableFuture<Void> ended = watch.ended();
                        opened.complete(watch);
                        return ended;
                    })
                    .exceptionally(failure -> {
                        if (!closed.isDone()) {
                            observer.watchFailed(failure);
                            recipes.transport.after(Recipes.retryPause(), () -> replace(this, CachedRecords.NONE));
                        }
                        return null;
                    });
        }

        private void accept(WatchEvent event) {
            synchronized (applying) {
                if (closed.isDone()) {
                    return;
                }
                switch (event.kind()) {
                    case RESET -> {
                        isLoading = true;
                        loading = CachedRecords.newMap();
                    }
                    case STATE -> event.changes().forEach(this::load);
                    case SYNCED -> {
                        List<Change> differences = records.replace(loading, event.revision(), incarnation());
                        isLoading = false;
                        changed(event.revision(), differences);
                        observer.loaded(askedNanos);
                    }
                    case CHANGE -> changed(event.revision(), records.apply(event, incarnation()));
                }
            }
        }

        private String incarnation() {
            return opened.join().incarnation();
        }

        private void load(Change change) {
            loading.put(Keys.bytes(change.key()), Objects.requireNonNull(change.current()));
        }
    }

    private void changed(long revision, List<Change> changes) {
        try {
            if (onChange != null && !changes.isEmpty()) {
                onChange.accept(new WatchEvent(WatchEvent.Kind.CHANGE, revision, changes));
            }
        } catch (Throwable e) { // a listener may throw anything, declared or not
            observer.listenerFailed(e);
        }
    }

    /**
     * Returns a future that completes once the records have a revision. A caller that gives up must cancel it.
     *
     * @param delay how long to wait for the watch alone, before a {@linkplain #probe probe}
     */
    CompletableFuture<Void> reach(long revision, Duration delay) {
        CompletableFuture<Void> reached = records.reaching(revision);
        if (records.areOfFormerCluster()) {
            reload();
        }
        if (!reached.isDone()) {
            Future<?> timer = recipes.transport.after(delay, () -> probe(revision, reached));
            reached.whenComplete((done, failure) -> timer.cancel(false));
        }
        return reached;
    }

    /**
     * Speeds up the wait for a revision. A watch learns of revisions that change only other keys every ten seconds. A
     * second watch that stops at the revision shows at once which change in the range is the last one before it. If
     * that watch fails, the first one still gets there.
     */
    private void probe(long revision, CompletableFuture<Void> reached) {
        String incarnation = records.incarnation();
        long from = records.revision();
        if (from == CachedRecords.NONE || from >= revision) {
            return;
        }
        AtomicLong lastChange = new AtomicLong(from);
        Consumer<WatchEvent> listener = event -> {
            if (!event.changes().isEmpty()) {
                lastChange.set(event.revision());
            }
            if (event.revision() >= revision) {
                CompletableFuture<Void> applied = records.reaching(lastChange.get());
                applied.thenRun(() -> advance(revision, incarnation));
                if (!applied.isDone()) {
                    long stalledAt = records.revision();
                    Future<?> timer = recipes.transport.after(STALL, () -> resumeIfStillAt(stalledAt));
                    applied.thenRun(() -> timer.cancel(false));
                }
                reached.whenComplete((done, failure) -> applied.cancel(false));
            }
        };
        watch(o -> o.from(from + 1, incarnation).until(revision).keysOnly().progress(), listener, reached)
                .thenAccept(Watch::ended); // its failure is not for the program
    }

    /**
     * Advances the revision, except during a load: that may be of an earlier revision, which would take the cache back.
     */
    private void advance(long revision, String incarnation) {
        Subscription now = current.get();
        if (now != null && !now.isLoading) {
            records.advance(revision, incarnation);
        }
    }

    /** Watches the range until {@code end} completes. */
    private CompletableFuture<Watch> watch(
            Consumer<WatchOptions> options, Consumer<WatchEvent> listener, CompletableFuture<Void> end) {
        CompletableFuture<Watch> opening = recipes.client.watch(range, options, listener);
        end.whenComplete((done, failure) -> {
            opening.cancel(false);
            opening.thenAccept(Watch::close);
        });
        return opening;
    }
}
