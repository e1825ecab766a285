package io.trivet.client;

import io.trivet.client.http.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The options of a watch: where it starts and stops, and what it delivers. By default it starts with the next write.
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
    private boolean isNarrowed;
    private String from = "";
    private String incarnation = "";
    private long until = Long.MAX_VALUE;
    private boolean isInitial;
    private boolean hasProgress;

    WatchOptions() {}

    /**
     * Returns a copy that the program cannot change.
     *
     * @throws IllegalArgumentException if the options narrow the watch to nothing
     */
    WatchOptions copy() {
        if (isNarrowed && keys.isEmpty() && prefixes.isEmpty()) {
            throw new IllegalArgumentException("keys() and prefixes() name nothing to watch");
        }
        WatchOptions copy = new WatchOptions();
        copy.query.putAll(query);
        copy.keys.addAll(keys);
        copy.prefixes.addAll(prefixes);
        copy.from = from;
        copy.incarnation = incarnation;
        copy.until = until;
        copy.isInitial = isInitial;
        copy.hasProgress = hasProgress;
        return copy;
    }

    /** Narrows a watch of {@link Range#all} to these keys, and to the {@link #prefixes}. It needs 1 to 1,000 of both in total. */
    public WatchOptions keys(String... some) {
        keys.addAll(List.of(some));
        isNarrowed = true;
        return this;
    }

    /** Narrows a watch of {@link Range#all} to the keys with these prefixes, and to the {@link #keys}. */
    public WatchOptions prefixes(String... some) {
        prefixes.addAll(List.of(some));
        isNarrowed = true;
        return this;
    }

    /** Delivers the existing records first, and then all later changes. See {@link WatchEvent.Kind}. */
    public WatchOptions initial() {
        isInitial = true;
        query.put("initial", "true");
        return this;
    }

    /**
     * Starts with the changes of this revision, which can be at most the next one. The watch fails with the code {@code compacted} if they
     * are compacted.
     */
    public WatchOptions from(long revision) {
        from = String.valueOf(revision);
        return this;
    }

    /**
     * Resumes an earlier watch, as after a restart of the program: starts with the changes of this revision. The watch also fails with the
     * code {@code compacted} if the cluster was restored, taken over or replaced since.
     *
     * @param revision one more than that of the last event that the program has handled
     * @param ofIncarnation the earlier watch's {@link Watch#incarnation}
     */
    public WatchOptions from(long revision, String ofIncarnation) {
        incarnation = Objects.requireNonNull(ofIncarnation, "ofIncarnation");
        return from(revision);
    }

    /** Starts with the oldest changes that are not compacted. */
    public WatchOptions fromOldest() {
        from = "oldest";
        return this;
    }

    /** Stops after this revision. */
    public WatchOptions until(long revision) {
        until = revision;
        query.put("until", String.valueOf(revision));
        return this;
    }

    /** Adds the {@linkplain WatchEvent.Change#previous previous record} to each change. */
    public WatchOptions previous() {
        query.put("previous", "true");
        return this;
    }

    /**
     * Also delivers events of the kind {@link WatchEvent.Kind#CHANGE} without changes. They say that the watched keys have not changed up
     * to their revision. While only other keys change, one comes at least every ten seconds.
     */
    public WatchOptions progress() {
        hasProgress = true;
        return this;
    }

    /** Leaves out the values. */
    public WatchOptions keysOnly() {
        query.put("keys_only", "true");
        return this;
    }

    boolean hasProgress() {
        return hasProgress;
    }

    boolean isInitial() {
        return isInitial;
    }

    boolean beginsNow() {
        return !isInitial && from.isEmpty();
    }

    String incarnation() {
        return incarnation;
    }

    long until() {
        return until;
    }

    /** @param last the revision up to which everything was delivered; negative if there is none */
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
