package io.trivet.server.service.usage;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageQuery;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Usage}, with its quotas, and the node's retention and file sizes.
 *
 * @param retention null for a backup
 * @param files null for a backup, and for a token that may not read all keys
 */
public record UsageReport(
        Usage usage,
        List<Quota> quotas,
        @Nullable Retention retention,
        @Nullable Files files) {
    /** Selects the quotas that overlap a query's prefix, and whose keys are all readable: the usage of another would reveal unreadable keys. */
    public static List<Quota> quotas(UsageQuery query, List<Quota> all) {
        KeyRange wanted = KeyRange.ofPrefix(query.prefix());
        List<KeyRange> readable = KeyRange.union(query.readable());
        return all.stream()
                .filter(quota -> {
                    KeyRange keys = KeyRange.ofPrefix(quota.prefix());
                    return (keys.contains(wanted) || wanted.contains(keys))
                            && readable.stream().anyMatch(range -> range.contains(keys));
                })
                .toList();
    }

    /**
     * When the history will be compacted, by this node's settings. Both conditions must be met, unless space is short.
     *
     * @param revisionsLeft how many more revisions it takes for all the history that was counted
     * @param minAge how long ago a record must have been overwritten or deleted
     */
    public record Retention(long revisionsLeft, Duration minAge) {}

    /** The size of the store's files on this node as its limit counts it, without idempotency keys, and that limit. */
    public record Files(long bytes, long maxBytes) {}
}
