package io.trivet.client;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One page of a list. All pages of a list have the same revision, whatever is written meanwhile.
 *
 * <pre>{@code
 * Page page = client.list(Range.prefix("users/"));
 * while (page.hasMore()) {
 *     page = client.next(page);
 * }
 * }</pre>
 *
 * @param revision the revision of the store. A watch with {@code o.from(page.revision() + 1)} delivers all later changes
 * @param items the records, sorted by key
 * @param folders with a {@linkplain ListOptions#delimiter delimiter}, the common prefixes of the other keys, each ending with it
 * @param next an opaque cursor for the next page; null on the last page
 */
public record Page(
        long revision,
        List<KeyValue> items,
        List<String> folders,
        @Nullable String next) {

    /** Copies the lists. */
    public Page {
        items = List.copyOf(items);
        folders = List.copyOf(folders);
    }

    /** Returns whether there is another page. */
    public boolean hasMore() {
        return next != null;
    }

    /**
     * A page that also says which of its records are locks.
     *
     * @param page the records
     * @param locks the keys of those that are locks
     */
    public record WithLocks(Page page, Set<String> locks) {
        /** Copies the set. */
        public WithLocks {
            Objects.requireNonNull(page, "page");
            locks = Set.copyOf(locks);
        }
    }
}
