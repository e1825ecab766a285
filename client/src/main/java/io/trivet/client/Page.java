package io.trivet.client;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A part of a list. All pages of a list are of the same revision, whatever is written meanwhile.
 *
 * <pre>{@code
 * Page page = client.list(Range.prefix("users/"));
 * while (page.hasMore()) {
 *     page = client.next(page);
 * }
 * }</pre>
 *
 * @param revision of the store; {@code client.watch(range, o -> o.from(page.revision() + 1), …)} goes on behind it
 * @param folders with a delimiter, what keys have in common up to and with it
 * @param next where the next page begins, for the client; null when this is the last
 */
public record Page(
        long revision,
        List<KeyValue> items,
        List<String> folders,
        @Nullable String next) {

    /** Whether there is another page. */
    public boolean hasMore() {
        return next != null;
    }

    /**
     * A page of an export.
     *
     * @param locks the keys of its records that are locks; empty from a node before 0.8.0
     */
    public record WithLocks(Page page, Set<String> locks) {}
}
