package io.trivet.client.admin;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Entries of a node's Raft log, for an archiver. All are committed and applied.
 *
 * @param cluster the cluster's ID
 * @param incarnation changes with each restore and takeover
 * @param time the node's clock when the request arrived
 * @param previous the last entry with writes up to the requested index, or up to {@code last} if that is lower; null if the
 *     node no longer knows it
 * @param entries all entries with writes after the requested index, up to {@code last}
 * @param last the index to request next. It is below the requested one if the node has not applied that yet
 * @param hasMore whether the node had applied entries with writes after {@code last} when it began the page
 * @param revision the store's revision after the entry {@code last}
 * @param isExact false if the revision is only an upper bound: nodes know it only for recent entries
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
    /** Creates the record, with copies of the collections. */
    public LogPage {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(incarnation, "incarnation");
        Objects.requireNonNull(time, "time");
        entries = List.copyOf(entries);
    }

    /**
     * The entry that precedes a page.
     *
     * @param wallMillis the clock of the leader that proposed it, in milliseconds since 1970
     */
    public record Previous(long index, long term, long wallMillis) {}

    /**
     * An entry of the log.
     *
     * @param writes its writes, in Trivet's internal format
     */
    public record Entry(long index, long term, ByteBuffer writes) {
        /** Copies the remaining bytes of the buffer. */
        public Entry {
            writes = copy(writes);
        }

        /** Returns a copy of the writes, backed by an accessible array. */
        @Override
        public ByteBuffer writes() {
            return copy(writes);
        }

        private static ByteBuffer copy(ByteBuffer bytes) {
            return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        }
    }
}
