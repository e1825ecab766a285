package io.trivet.client;

import io.trivet.client.http.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where a watch begins and ends, and what it delivers. Without options it begins with what is written from now on.
 *
 * <pre>{@code
 * client.watch(Range.prefix("config/"), o -> o.initial(), this::changed);
 * client.watch(Range.all(), o -> o.keys("motd", "boss").previous(), this::changed);
 * client.watch(Range.prefix("orders/"), o -> o.fromOldest().until(1234), this::changed).ended().join();
 * }</pre>
 */
public final class WatchOptions {
    private final Map<String, String> query = new TreeMap<>();
    private final List<String> keys = new ArrayList<>();
    private final List<String> prefixes = new ArrayList<>();
    private String from = "";
    private long until = Long.MAX_VALUE;
    private boolean isInitial;

    WatchOptions() {}

    /** Of {@link Range#all}, these keys alone, and those with {@link #prefixes}: 1,000 at most. */
    public WatchOptions keys(String... some) {
        keys.addAll(List.of(some));
        return this;
    }

    /** The same with keys that begin like this. */
    public WatchOptions prefixes(String... some) {
        prefixes.addAll(List.of(some));
        return this;
    }

    /** First what there is, then the changes, with nothing missing in between. */
    public WatchOptions initial() {
        isInitial = true;
        query.put("initial", "true");
        return this;
    }

    /**
     * Begins with the changes of this revision, which may be the next. It fails with the code {@code compacted} once they are compacted.
     */
    public WatchOptions from(long revision) {
        from = String.valueOf(revision);
        return this;
    }

    /** Begins with the oldest changes that are known. */
    public WatchOptions fromOldest() {
        from = "oldest";
        return this;
    }

    /** Ends after this revision. */
    public WatchOptions until(long revision) {
        until = revision;
        query.put("until", String.valueOf(revision));
        return this;
    }

    /** Each change has the record before it. */
    public WatchOptions previous() {
        query.put("previous", "true");
        return this;
    }

    /** Records without their values. */
    public WatchOptions keysOnly() {
        query.put("keys_only", "true");
        return this;
    }

    boolean isInitial() {
        return isInitial;
    }

    boolean beginsNow() {
        return !isInitial && from.isEmpty();
    }

    long until() {
        return until;
    }

    /** @param last the revision up to which everything is known; negative when that is none */
    void addTo(Call call, long last) {
        query.forEach(call::query);
        keys.forEach(key -> call.query("key", Keys.bytes(key)));
        prefixes.forEach(prefix -> call.query("prefix", Keys.bytes(prefix)));
        if (last >= 0) {
            call.header("Last-Event-ID", String.valueOf(last));
        } else if (!from.isEmpty()) {
            call.query("from", from);
        }
    }
}
