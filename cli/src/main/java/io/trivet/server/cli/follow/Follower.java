package io.trivet.server.cli.follow;

import io.trivet.client.Cache;
import io.trivet.client.KeyValue;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The records under a prefix, one revision at a time, and the messages about them. One thread uses it. */
final class Follower implements AutoCloseable {
    private final String prefix;
    private final Bursts bursts;
    private final Consumer<String> warn;
    private final Cache cache;
    private Set<String> reported = Set.of();

    /** The incarnation of the last records: empty if it is unknown, and null if there are no records. */
    private @Nullable String source;

    /** Only the cache's listeners use these, and it calls them one at a time. */
    private String failure = "";

    private boolean isStale;

    /** @param records by their names, which are their keys without the prefix */
    record Revision(String incarnation, long number, NavigableMap<String, KeyValue> records) {}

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
                        .onReload(bursts::changed)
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

    /** Sets the {@linkplain #source source} of records that an earlier process has left. */
    void resume(String incarnation) {
        source = incarnation;
    }

    /**
     * Returns the latest revision, unless it is empty and nothing proves that the last records were deleted. Only their own incarnation
     * proves that: any other may be a cluster that has lost its data.
     */
    Optional<Revision> latest() {
        bursts.clear();
        String incarnation;
        Cache.Snapshot snapshot;
        do { // a reload may come between the calls
            incarnation = cache.incarnation();
            snapshot = cache.snapshot();
        } while (!incarnation.equals(cache.incarnation()));
        if (snapshot.records().isEmpty() && source != null && (source.isEmpty() || !source.equals(incarnation))) {
            report(List.of("the cluster was replaced, and has nothing under " + Text.line(prefix)
                    + "; keeping the last records until it has"));
            return Optional.empty();
        }
        source = snapshot.records().isEmpty() ? null : incarnation;
        NavigableMap<String, KeyValue> records = new TreeMap<>();
        snapshot.records().forEach((key, record) -> records.put(key.substring(prefix.length()), record));
        return Optional.of(new Revision(incarnation, snapshot.revision(), records));
    }

    /** Reports each key that cannot be used once, for as long as the reason stays the same. */
    void reportUnusable(Map<String, String> reasonsByName) {
        report(reasonsByName.entrySet().stream()
                .map(reason -> "cannot use " + Text.line(prefix + reason.getKey()) + ": " + reason.getValue())
                .toList());
    }

    private void report(List<String> messages) {
        messages.stream().filter(message -> !reported.contains(message)).forEach(warn);
        reported = Set.copyOf(messages);
    }

    @Override
    public void close() {
        cache.close();
    }
}
