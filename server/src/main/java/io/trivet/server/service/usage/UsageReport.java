package io.trivet.server.service.usage;

import io.trivet.statemachine.usage.Usage;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Usage}, with the node's retention and file sizes.
 *
 * @param retention null for a backup
 * @param files null for a backup, and for a token that may not read all keys
 */
public record UsageReport(
        Usage usage,
        @Nullable Retention retention,
        @Nullable Files files) {
    /**
     * When the history will be compacted, by this node's settings. Both conditions must be met, unless space is short.
     *
     * @param revisionsLeft how many more revisions it takes for all the history that was counted
     * @param minAge how long ago a record must have been overwritten or deleted
     */
    public record Retention(long revisionsLeft, Duration minAge) {}

    /** The size of the store's files on this node, and its limit. */
    public record Files(long bytes, long maxBytes) {}
}
