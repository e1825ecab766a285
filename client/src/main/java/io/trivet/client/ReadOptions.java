package io.trivet.client;

import io.trivet.client.http.Call;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How to read. Without options a read is linearizable: every write that was acknowledged before it is in the response.
 *
 * <pre>{@code
 * client.get("config/db", o -> o.stale().maxStaleness(Duration.ofSeconds(2)));
 * client.count(Range.prefix("users/"), o -> o.revision(1234));
 * }</pre>
 *
 * @param <T> the options themselves
 */
public abstract sealed class ReadOptions<T extends ReadOptions<T>> permits GetOptions, ListOptions {
    private final Map<String, String> query = new TreeMap<>();
    private long minRevision;
    private @Nullable Duration timeout;

    ReadOptions() {}

    abstract T self();

    final T query(String name, String value) {
        query.put(name, value);
        return self();
    }

    /** What the node has, which may be behind the others: answered at once, also while there is no leader. */
    public T stale() {
        return query("consistency", "stale");
    }

    /** With {@link #stale}: at most so old. */
    public T maxStaleness(Duration age) {
        return query("max_stale", Json.duration(age));
    }

    /** Waits until the node has this revision. With {@link #stale}, you read your own writes through any node. */
    public T minRevision(long revision) {
        minRevision = revision;
        return self();
    }

    /** The state at a past revision. It fails with the code {@code compacted} once that revision is compacted. */
    public T revision(long revision) {
        return query("revision", String.valueOf(revision));
    }

    /** How long the call may take, with all its retries. */
    public T timeout(Duration newTimeout) {
        timeout = newTimeout;
        return self();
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
