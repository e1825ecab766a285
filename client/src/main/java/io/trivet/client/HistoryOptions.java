package io.trivet.client;

/**
 * The options of a history. With a {@link #revision} or a {@linkplain #at time}, it begins there, and omits later changes.
 *
 * <pre>{@code
 * client.history("shop/db", o -> o.limit(1));
 * client.historyOfPrefix("shop/", o -> o.keysOnly().at(Instant.now().minus(Duration.ofDays(1))));
 * }</pre>
 */
public final class HistoryOptions extends ReadOptions<HistoryOptions> {
    private int limit;

    HistoryOptions() {}

    @Override
    HistoryOptions self() {
        return this;
    }

    /**
     * Sets the maximum number of changes in a page, from 1 to 1000; 100 by default.
     *
     * @throws IllegalArgumentException if it is below 1
     */
    public HistoryOptions limit(int changes) {
        if (changes < 1) {
            throw new IllegalArgumentException("the limit must be at least 1, but is " + changes);
        }
        limit = changes;
        return query("limit", String.valueOf(changes));
    }

    /** Leaves out the values. */
    public HistoryOptions keysOnly() {
        return query("keys_only", "true");
    }

    int limit() {
        return limit;
    }
}
