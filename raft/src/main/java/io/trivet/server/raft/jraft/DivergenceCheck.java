package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.peer.EntryChecksum;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the leader's log lacks an entry that this node has applied. Raft rules that out unless a member has lost
 * entries that it acknowledged, as when its data directory is rolled back to an earlier copy. JRaft would truncate the
 * log below the store, or acknowledge the leader's entries without storing them, and this replica would differ for
 * good.
 *
 * <p>Each finding contradicts a property of Raft (Ongaro's dissertation, figure 3.2), so a healthy cluster has none:
 *
 * <ul>
 *   <li>Leader Completeness: a leader of this node's term, or a later one, has another term at an index that this node has applied.
 *   <li>State Machine Safety: any leader has committed another entry at such an index.
 *   <li>Log Matching: the leader has other writes at the same index and term; see {@link EntryChecksum}.
 * </ul>
 *
 * <p>The absence of a finding proves nothing: a leader's first probe may end before the entries that differ. So this
 * class also reports when a leader has shown that it has all that this node has committed. Reads wait for that.
 *
 * <p>Thread-safe. It may read entries of the log, but not for those that the leader only appends.
 */
public final class DivergenceCheck {

    /** This node's log, and how much of it is applied. */
    public interface Log {

        /**
         * The index of the last entry that was applied from the log, including Raft's own. A snapshot does not count,
         * as it replaces the log later.
         */
        long appliedIndex();

        /** The last entry that the store has, also from a snapshot, or that it will apply without a further message. */
        long committedIndex();

        /** The term that this node is in. */
        long currentTerm();

        long lastIndex();

        /** The term of an entry; 0 when the log does not have it. */
        long term(long index);

        /** The entry at an index if it is synced, otherwise null. */
        @Nullable RaftEntry entry(long index);
    }

    private static final long NO_TERM = -1;

    private final Log log;
    private final LongConsumer conflict;
    private final Runnable collision;
    private final long termAtStart;
    private volatile long matchedTerm = NO_TERM;
    private volatile boolean hasSeenLeader;

    /**
     * @param conflict receives an applied index at which the leader has another term
     * @param collision runs when the leader has other writes at the same index and term
     */
    public DivergenceCheck(Log log, LongConsumer conflict, Runnable collision) {
        this.log = log;
        this.conflict = conflict;
        this.collision = collision;
        this.termAtStart = log.currentTerm();
    }

    /** Whether the message may be passed on to JRaft. */
    public boolean accepts(AppendEntriesRequest request) {
        if (request.getTerm() < log.currentTerm()) {
            return acceptsOfEarlierTerm(EntryChecksum.in(request, EntryChecksum.Of.COMMITTED));
        }
        hasSeenLeader = true;
        EntryChecksum checksum = EntryChecksum.in(request, EntryChecksum.Of.PREVIOUS);
        boolean agrees = agrees(request, checksum);
        // Only a leader's first messages have a checksum, and it may be the second leader of its term.
        if (!agrees || checksum != null || matchedTerm != request.getTerm()) {
            matchedTerm = agrees && coversCommitted(request) ? request.getTerm() : NO_TERM;
        }
        return agrees;
    }

    /** Whether the leader of a term has shown that its log has all that this node has committed. Costs one volatile read. */
    public boolean matchesLeaderOf(long term) {
        return matchedTerm == term;
    }

    /** Whether the message names an entry of this log that is the last committed one, or after it. All earlier ones then match too. */
    private boolean coversCommitted(AppendEntriesRequest request) {
        long previous = request.getPrevLogIndex();
        long after = log.committedIndex() - previous;
        if (after <= 0) {
            return log.term(previous) == request.getPrevLogTerm();
        }
        return after <= request.getEntriesCount()
                && log.term(previous + after)
                        == request.getEntries((int) after - 1).getTerm();
    }

    private boolean agrees(AppendEntriesRequest request, @Nullable EntryChecksum checksum) {
        long index = request.getPrevLogIndex();
        long last = log.lastIndex();
        // If the previous entry does not match, JRaft refuses these entries. The leader then probes: with data, but
        // without entries.
        boolean isUsual = request.getEntriesCount() > 0 ? index >= last : !request.hasData();
        if (isUsual && checksum == null) {
            return true;
        }
        boolean agrees = hasTerm(request.getTerm(), index, request.getPrevLogTerm()) && hasWrites(checksum);
        for (EntryMeta entry : request.getEntriesList()) {
            if (!agrees || ++index > last) {
                break;
            }
            boolean isWrite = entry.getType() == EntryType.ENTRY_TYPE_DATA && entry.hasChecksum();
            agrees = hasTerm(request.getTerm(), index, entry.getTerm())
                    && hasWrites(isWrite ? new EntryChecksum(index, entry.getTerm(), entry.getChecksum()) : null);
        }
        return agrees;
    }

    /**
     * Checks a message from a leader of an earlier term. JRaft would depose that leader, and this node could win the
     * election: then all members that serve now would exit. So a node that has just returned compares what the leader
     * has committed. A node that has had a leader since its start leaves the check to the other side, which learns its
     * term.
     */
    private boolean acceptsOfEarlierTerm(@Nullable EntryChecksum committed) {
        boolean returns = !hasSeenLeader && log.currentTerm() == termAtStart;
        return !returns
                || committed == null
                || (hasTerm(Long.MAX_VALUE, committed.index(), committed.term()) && hasWrites(committed));
    }

    /** Whether a snapshot may be passed on to JRaft. Only its last entry can be compared. */
    public boolean accepts(InstallSnapshotRequest request) {
        return hasTerm(
                request.getTerm(),
                request.getMeta().getLastIncludedIndex(),
                request.getMeta().getLastIncludedTerm());
    }

    /** Whether the leader of a term can have an entry with this index and term. Terms never decrease along a log. */
    private boolean hasTerm(long leaderTerm, long index, long term) {
        long applied = log.appliedIndex(); // read first, so the current term is at least the one that committed it
        if (index == 0 || leaderTerm < log.currentTerm()) {
            return true;
        }
        long appliedTerm = log.term(applied);
        long own = index <= applied ? log.term(index) : 0;
        boolean differs = own != 0
                ? own != term
                : appliedTerm != 0 && (index <= applied ? term > appliedTerm : term < appliedTerm);
        if (differs) {
            conflict.accept(Math.min(index, applied));
        }
        return !differs;
    }

    private boolean hasWrites(@Nullable EntryChecksum leaders) {
        boolean differs = leaders != null && leaders.contradicts(log.entry(leaders.index()));
        if (differs) {
            collision.run();
        }
        return !differs;
    }
}
