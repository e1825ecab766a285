package io.trivet.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.http.Call;
import java.util.Objects;

/**
 * The options of a list.
 *
 * <pre>{@code
 * client.list(Range.prefix("users/"), o -> o.keysOnly().limit(1000));
 * client.list(Range.prefix("logs/"), o -> o.reverse().limit(1));
 * client.list(Range.prefix("a/"), o -> o.delimiter("/")).folders();
 * }</pre>
 */
public final class ListOptions extends ReadOptions<ListOptions> {
    private int limit;
    private boolean isReverse;
    private boolean hasKeysOnly;
    private String delimiter = "";

    ListOptions() {}

    @Override
    ListOptions self() {
        return this;
    }

    /**
     * Sets the maximum number of entries in a page, from 1 to 1000; 100 by default. A list in a transaction has no limit by default.
     *
     * @throws IllegalArgumentException if it is below 1
     */
    public ListOptions limit(int entries) {
        if (entries < 1) {
            throw new IllegalArgumentException("the limit must be at least 1, but is " + entries);
        }
        limit = entries;
        return this;
    }

    /** Lists the keys in descending order. */
    public ListOptions reverse() {
        isReverse = true;
        return this;
    }

    /** Leaves out the values. */
    public ListOptions keysOnly() {
        hasKeysOnly = true;
        return this;
    }

    /** Groups the keys that contain this delimiter after the range's prefix into {@link Page#folders}. */
    public ListOptions delimiter(String text) {
        delimiter = Objects.requireNonNull(text, "text");
        return this;
    }

    int limit() {
        return limit;
    }

    @Override
    void addTo(Call call) {
        super.addTo(call);
        if (limit > 0) {
            call.query("limit", String.valueOf(limit));
        }
        if (isReverse) {
            call.query("reverse", "true");
        }
        if (hasKeysOnly) {
            call.query("keys_only", "true");
        }
        if (!delimiter.isEmpty()) {
            call.query("delimiter", delimiter);
        }
    }

    /** Adds the options to a list operation of a transaction, which reads at its own revision. */
    void addTo(ObjectNode operation) {
        if (!delimiter.isEmpty() || readsThePast()) {
            throw new IllegalArgumentException(
                    "a list in a transaction has no delimiter and no past revision; use TrivetClient.list");
        }
        if (limit > 0) {
            operation.put("limit", limit);
        }
        operation.put("reverse", isReverse).put("keys_only", hasKeysOnly);
    }
}
