package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.UnknownFieldSet;
import io.trivet.server.raft.node.RaftEntry;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of one of the leader's entries, which it attaches to its messages until a follower has accepted its log.
 * Raft assumes that two entries with the same index and term are equal. But members that have lost their state of a
 * term can elect a second leader in it. It travels in fields that JRaft's message does not know.
 */
public record EntryChecksum(long index, long term, long checksum) {

    /** Which of the leader's entries it is. */
    public enum Of {
        /** The last one before those of the message. */
        PREVIOUS(100),
        /** The last one that is committed. */
        COMMITTED(101);

        private final int field;

        Of(int field) {
            this.field = field;
        }
    }

    /**
     * How many of Raft's own entries are skipped at most. They look the same from any leader, whereas entries with
     * writes carry the leader's clock.
     */
    private static final int MAX_SKIPPED = 16;

    /**
     * The checksum of the last entry with writes, up to an index; null when there is none nearby.
     *
     * @param log returns null for an entry that it does not have
     */
    static @Nullable EntryChecksum upTo(long index, LongFunction<@Nullable RaftEntry> log) {
        for (long at = index; at > Math.max(0, index - MAX_SKIPPED); at--) {
            RaftEntry entry = log.apply(at);
            if (entry != null && entry.proposal() != null && entry.checksum() != null) {
                return new EntryChecksum(at, entry.id().term(), entry.checksum());
            }
        }
        return null;
    }

    /** Reads a checksum from a request; null if it has none. */
    public static @Nullable EntryChecksum in(AppendEntriesRequest request, Of which) {
        List<Long> values = request.getUnknownFields().getField(which.field).getFixed64List();
        return values.size() == 3 ? new EntryChecksum(values.get(0), values.get(1), values.get(2)) : null;
    }

    public AppendEntriesRequest addTo(AppendEntriesRequest request, Of which) {
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addFixed64(index)
                .addFixed64(term)
                .addFixed64(checksum)
                .build();
        return request.toBuilder()
                .setUnknownFields(request.getUnknownFields().toBuilder()
                        .addField(which.field, field)
                        .build())
                .build();
    }

    /** Whether an entry with this index has the same term, but different writes. */
    public boolean contradicts(@Nullable RaftEntry entry) {
        return entry != null && entry.id().term() == term && entry.checksum() != null && entry.checksum() != checksum;
    }
}
