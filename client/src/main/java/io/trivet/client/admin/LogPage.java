package io.trivet.client.admin;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a node's Raft log, for an archive. All are committed and applied.
 *
 * @param cluster the cluster's ID
 * @param incarnation changes with each restore and takeover
 * @param time the node's clock when the request came
 * @param previous the last entry with writes up to the index that was asked for, or up to {@code last} if that is lower; null if the
 *     node no longer knows it
 * @param entries all that have writes, after the index that was asked for and up to {@code last}
 * @param last the index to ask for next. It is below the one that was asked for if the node has not applied that
 * @param hasMore whether the node had applied entries with writes after {@code last} when it began the page
 * @param revision after the entry {@code last}
 * @param isExact false if the revision is only an upper bound: nodes know it for recent entries alone
 */
public record LogPage(
        String cluster,
        String incarnation,
        Instant time,
        @Nullable Previous previous,
        List<Entry> entries,
        long last,
        boolean hasMore,
        long revision,
        boolean isExact) {

    /** @param wallMillis the clock of the leader that proposed the entry */
    public record Previous(long index, long term, long wallMillis) {}

    /** @param writes in a format that only Trivet reads; backed by an accessible array */
    public record Entry(long index, long term, ByteBuffer writes) {}
}
