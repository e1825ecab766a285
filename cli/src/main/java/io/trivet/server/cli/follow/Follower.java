package io.trivet.server.cli.follow;

import io.trivet.client.Cache;
import io.trivet.client.KeyValue;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.text.Text;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The records under a prefix, one revision at a time, and the messages about them. One thread uses it. */
final class Follower implements AutoCloseable {
    private final String prefix;
    private final Bursts bursts;
    private final Consumer<String> warn;
    private final Cache cache;
    private Revision shown = new Revision(0, new TreeMap<>());
    private Set<String> reported = Set.of();

    /** Only the cache's listeners use these, and it calls them one at a time. */
    private String failure = "";

    private boolean isStale;

    /** @param records by their names, which are their keys without the prefix */
    record Revision(long number, NavigableMap<String, KeyValue> records) {}

    /**
     * Loads the records.
     *
     * @param staleAfter how long an outage may last before it is reported
     * @throws TrivetException if that fails; later failures are retried
     */
    Follower(TrivetClient client, String prefix, Bursts bursts, Duration staleAfter, Consumer<String> warn) {
        this.prefix = prefix;
        this.bursts = bursts;
        this.warn = warn;
        this.cache = client.cache(
                prefix.isEmpty() ? Range.all() : Range.prefix(prefix),
                options -> options.staleAfter(staleAfter)
                        .onChange(_ -> bursts.changed())
                        .onFailure(this::failed)
                        .onState(this::entered));
        if (cache.snapshot().records().isEmpty()) {
            warn.accept("no key begins with " + Text.line(prefix) + " yet");
        }
    }

    /** A failure is reported once the records are stale. The client retries some, such as a 401, for longer than that takes. */
    private void failed(Throwable cause) {
        boolean isFirst = failure.isEmpty();
        failure = ": " + (cause instanceof TrivetException e ? ClientFailure.sentence(e) : cause);
        if (isStale && isFirst) {
            entered(Cache.State.STALE);
        }
    }

    private void entered(Cache.State state) {
        if (state == Cache.State.STALE) {
            warn.accept("cannot follow " + Text.line(prefix) + failure + "; keeping its last records, and retrying");
        } else if (state == Cache.State.CURRENT && isStale) {
            warn.accept("following " + Text.line(prefix) + " again");
            failure = "";
        }
        isStale = state == Cache.State.STALE;
    }

    /** Returns the latest revision. An empty cluster that has replaced the former one does not count until it has records. */
    Revision latest() {
        bursts.clear();
        Cache.Snapshot snapshot = cache.snapshot();
        if (snapshot.records().isEmpty() && isBeforeShownRecords(snapshot.revision())) {
            warn.accept("the cluster was replaced, and has nothing under " + Text.line(prefix)
                    + "; keeping the last records until it has");
            return shown;
        }
        NavigableMap<String, KeyValue> records = new TreeMap<>();
        snapshot.records().forEach((key, record) -> records.put(key.substring(prefix.length()), record));
        shown = new Revision(snapshot.revision(), records);
        return shown;
    }

    private boolean isBeforeShownRecords(long revision) {
        return shown.records().values().stream().anyMatch(record -> record.modRevision() > revision);
    }

    /** Reports each skipped key once, for as long as it is skipped for the same reason. */
    void reportSkipped(Map<String, String> reasonsByName) {
        Set<String> messages = new HashSet<>();
        reasonsByName.forEach((name, reason) -> {
            String message = "skipping " + Text.line(prefix + name) + ": " + reason;
            messages.add(message);
            if (!reported.contains(message)) {
                warn.accept(message);
            }
        });
        reported = messages;
    }

    @Override
    public void close() {
        cache.close();
    }
}
