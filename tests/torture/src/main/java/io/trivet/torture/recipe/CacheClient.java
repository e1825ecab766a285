package io.trivet.torture.recipe;

import io.trivet.client.Cache;
import io.trivet.client.KeyValue;
import io.trivet.client.Page;
import io.trivet.client.Range;
import io.trivet.client.TrivetException;
import io.trivet.testing.Poll;
import io.trivet.torture.client.JavaClient;
import io.trivet.torture.history.History;
import io.trivet.torture.multikey.Keys;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Keeps one cache of the bank for the whole run. Its snapshots must equal lists at their revisions, its staleness must be an upper bound,
 * and after a wait it must have the revision.
 */
public final class CacheClient implements Runnable {
    private static final Range BANK = Range.prefix(Keys.BANK);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STEP = Duration.ofMillis(200);

    /** A cache must catch up within this many successful linearizable reads. It leaves a frozen node after 30 s. */
    private static final int MAX_MISSES = 25;

    /** The maximum number of further misses after the last fault. */
    private static final int MAX_LAST_MISSES = 6;

    private final JavaClient client;
    private final History history;
    private final BooleanSupplier stopped;
    private final AtomicLong comparisons = new AtomicLong();

    /** The revisions of linearizable reads, by the time of their responses. */
    private final NavigableMap<Long, Long> known = new TreeMap<>();

    /** The waits that have failed since the last successful one. */
    private int misses;

    public CacheClient(List<URI> nodes, String token, History history, BooleanSupplier stopped) {
        this.client = new JavaClient(nodes, token, TIMEOUT);
        this.history = history;
        this.stopped = stopped;
    }

    /** How many snapshots were compared with a list. */
    public long comparisons() {
        return comparisons.get();
    }

    @Override
    public void run() {
        try (client) {
            while (!stopped.getAsBoolean()) {
                misses = 0;
                attempt(this::follow);
            }
        }
    }

    private static void attempt(Runnable step) {
        Poll.pause(STEP);
        try {
            step.run();
        } catch (TrivetException e) {
            // a fault, or a revision that is compacted
        }
    }

    private void follow() {
        try (Cache cache = client.calls().cache(BANK, o -> o.staleAfter(TIMEOUT).onFailure(fault -> {}))) {
            while (!stopped.getAsBoolean() && misses < MAX_MISSES) {
                checkStaleness(cache);
                attempt(() -> checkSnapshot(cache.snapshot()));
                attempt(() -> checkWait(cache));
            }
            int limit = Math.min(MAX_MISSES, misses + MAX_LAST_MISSES);
            while (misses > 0 && misses < limit) {
                attempt(() -> checkWait(cache));
            }
            if (misses > 0) {
                history.complain("a cache does not catch up", "it stays at revision " + cache.revision());
            }
        }
    }

    private void checkStaleness(Cache cache) {
        long now = System.nanoTime();
        Duration staleness = cache.staleness();
        Map.Entry<Long, Long> due = known.floorEntry(now - staleness.toNanos());
        long revision = cache.revision();
        if (due != null && revision < due.getValue()) {
            history.complain(
                    "a cache is older than it claims",
                    "at " + revision + " with a staleness of " + staleness + ", but " + due.getValue() + " is older");
        }
    }

    private void checkSnapshot(Cache.Snapshot snapshot) {
        Page page = client.calls().list(BANK, o -> o.revision(snapshot.revision()));
        List<KeyValue> cached = List.copyOf(snapshot.records().values());
        if (!cached.equals(page.items())) {
            history.complain(
                    "a cache differs from the store", "at " + page.revision() + ": " + cached + ", " + page.items());
        }
        comparisons.incrementAndGet();
    }

    private void checkWait(Cache cache) {
        long revision = client.calls().list(BANK, o -> o.limit(1)).revision();
        known.put(System.nanoTime(), revision);
        misses++;
        if (known.size() % 2 == 0) {
            cache.sync();
        } else {
            cache.awaitRevision(revision);
        }
        misses = 0;
        if (cache.revision() < revision) {
            history.complain("a cache lacks a revision after waiting for it", cache.revision() + " < " + revision);
        }
    }
}
