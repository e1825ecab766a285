package io.trivet.client.admin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What fills the store at one revision, among the keys that the token may read. Prefixes and records are sorted by size, including
 * history, with the largest first.
 *
 * <pre>{@code
 * for (StoreUsage.Prefix tenant : client.usage("tenants/").all().prefixes()) {
 *     System.out.println(tenant.prefix() + " has " + tenant.size().bytes() + " bytes");
 * }
 * }</pre>
 *
 * @param all the requested prefix
 * @param records the 10 largest keys, including deleted ones
 * @param historyRevision a compaction up to this revision removes all the history that was counted; 0 without history
 * @param revisionsLeft the number of revisions until retention compacts that far
 * @param minAge the minimum time for which retention keeps history
 * @param files the size on disk; null unless the token may read all keys
 * @param quotas the quotas that overlap the requested prefix, if the token may read all their keys; sorted by prefix
 */
public record StoreUsage(
        long revision,
        Prefix all,
        List<Key> records,
        long historyRevision,
        long revisionsLeft,
        Duration minAge,
        @Nullable Files files,
        List<Quota> quotas) {
    /** Creates the record, with copies of the collections. */
    public StoreUsage {
        Objects.requireNonNull(all, "all");
        records = List.copyOf(records);
        Objects.requireNonNull(minAge, "minAge");
        quotas = List.copyOf(quotas);
    }

    /** Creates the record without quotas. */
    public StoreUsage(
            long revision,
            Prefix all,
            List<Key> records,
            long historyRevision,
            long revisionsLeft,
            Duration minAge,
            @Nullable Files files) {
        this(revision, all, records, historyRevision, revisionsLeft, minAge, files, List.of());
    }

    /**
     * The size of some keys.
     *
     * @param keys the number of records
     * @param bytes the total length of their keys and values
     * @param historyBytes the total length of the overwritten and deleted records that are not compacted yet
     */
    public record Size(long keys, long bytes, long historyBytes) {}

    /**
     * The keys with one prefix.
     *
     * @param size of all these keys, including those that are in none of the listed prefixes
     * @param prefixes the largest prefixes of the next level
     */
    public record Prefix(String prefix, Size size, List<Prefix> prefixes) {
        /** Creates the record, with copies of the collections. */
        public Prefix {
            Objects.requireNonNull(prefix, "prefix");
            Objects.requireNonNull(size, "size");
            prefixes = List.copyOf(prefixes);
        }
    }

    /** The size of one key. */
    public record Key(String key, Size size) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Key {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(size, "size");
        }
    }

    /** The size of the store's files on the node that responded, and its {@code limits.max_store}. */
    public record Files(long bytes, long maxBytes) {}
}
