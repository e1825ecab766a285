package io.trivet.client;

/**
 * How to list locks. Only current locks can be listed, so the node rejects {@link #revision}.
 *
 * <pre>{@code
 * client.locks(Range.prefix("jobs/"), o -> o.limit(1000).stale());
 * }</pre>
 */
public final class LockListOptions extends ReadOptions<LockListOptions> {
    LockListOptions() {}

    @Override
    LockListOptions self() {
        return this;
    }

    /** Returns at most this many locks, from 1 to 1000; 100 by default. */
    public LockListOptions limit(int locks) {
        return query("limit", String.valueOf(locks));
    }
}
