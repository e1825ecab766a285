package io.trivet.client.admin;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What fills the store at one revision, among the keys that the token may read. Lists begin with the largest, history included.
 *
 * <pre>{@code
 * for (StoreUsage.Prefix tenant : client.usage("tenants/").all().prefixes()) {
 *     System.out.println(tenant.prefix() + " has " + tenant.size().bytes() + " bytes");
 * }
 * }</pre>
 *
 * @param all the prefix that was asked for
 * @param records the 10 keys that take the most, also deleted ones
 * @param historyRevision a compaction up to this revision removes all the history that was counted; 0 without history
 * @param revisionsLeft how many more revisions it takes until retention does that
 * @param minAge how long retention keeps history at least
 * @param files null unless the token may read all keys
 */
public record StoreUsage(
        long revision,
        Prefix all,
        List<Key> records,
        long historyRevision,
        long revisionsLeft,
        Duration minAge,
        @Nullable Files files) {

    /**
     * @param keys how many have a record
     * @param bytes the lengths of these keys and their values
     * @param historyBytes the same for each overwritten or deleted record that is not compacted yet
     */
    public record Size(long keys, long bytes, long historyBytes) {}

    /** @param prefixes the largest of the next level. The size also has the smaller ones, and keys without a further slash */
    public record Prefix(String prefix, Size size, List<Prefix> prefixes) {}

    public record Key(String key, Size size) {}

    /** The size of the store's files on the node that responded, and its {@code limits.max_store}. */
    public record Files(long bytes, long maxBytes) {}
}
