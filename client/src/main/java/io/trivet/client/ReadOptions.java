package io.trivet.client;

import io.trivet.client.http.Call;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options of a read. By default a read is linearizable: it sees every write that was acknowledged before it.
 *
 * <pre>{@code
 * client.get("config/db", o -> o.stale().maxStaleness(Duration.ofSeconds(2)));
 * client.count(Range.prefix("users/"), o -> o.revision(1234));
 * }</pre>
 *
 * @param <T> the type of these options
 */
public abstract sealed class ReadOptions<T extends ReadOptions<T>> permits GetOptions, HistoryOptions, ListOptions {
    private final Map<String, String> query = new TreeMap<>();
    private long minRevision;
    private @Nullable Duration timeout;

    ReadOptions() {}

    abstract T self();

    final T query(String name, String value) {
        query.put(name, value);
        return self();
    }

    /** Reads the node's own data, which may lag behind the cluster. Such a read needs no leader. */
    public T stale() {
        return query("consistency", "stale");
    }

    /** Limits a {@link #stale} read: it fails if the node's data may be older than this. */
    public T maxStaleness(Duration age) {
        return query("max_stale", Json.duration(age));
    }

    /** Waits until the node has this revision. With {@link #stale}, you read your own writes through any node. */
    public T minRevision(long revision) {
        minRevision = revision;
        return self();
    }

    /** Reads at a past revision. The call fails with the code {@code compacted} if that revision is compacted. */
    public T revision(long revision) {
        return query("revision", String.valueOf(revision));
    }

    /**
     * Reads the state that the store had at a time, by its leaders' wall clocks. The call fails with the code {@code compacted} if the
     * history does not reach back that far.
     */
    public T at(Instant time) {
        return query("at", time.toString());
    }

    /** Sets the call's timeout, which includes all its retries. */
    public T timeout(Duration newTimeout) {
        timeout = Objects.requireNonNull(newTimeout, "timeout");
        return self();
    }

    boolean readsThePast() {
        return query.containsKey("revision") || query.containsKey("at");
    }

    Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    void addTo(Call call) {
        query.forEach(call::query);
        if (minRevision > 0) {
            call.header("Kv-Min-Revision", String.valueOf(minRevision));
        }
    }
}
