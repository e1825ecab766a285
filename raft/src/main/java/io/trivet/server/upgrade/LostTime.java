package io.trivet.server.upgrade;

import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the cluster's time in a store of 0.6.0 or earlier. Those releases kept the time of a compaction in memory until the next entry with
 * a time. Without it, a restarted replica would differ from the others, and be outvoted.
 */
public final class LostTime {
    private static final Logger LOG = LoggerFactory.getLogger(LostTime.class);

    /** Only a compaction with a token had a time, and with tokens nearly all entries have one. */
    private static final int MAX_ENTRIES = 1_000;

    private record Time(long millis, long term) {}

    private LostTime() {}

    /** Whether it is worth opening the log for {@link #restore}. */
    static boolean isPossible(Store store) {
        return store.compactedRevision() > 0
                && store.level() <= Formats.of("0.6.0").level();
    }

    /** Must run before the store applies another entry. Changes nothing in a store that has the time. */
    public static void restore(SegmentedLog log, Store store) throws IOException {
        for (Time time : ofLastCompactions(log, store)) {
            if (store.restoreTime(time.millis(), time.term())) {
                LOG.info("restored the cluster's time of a compaction, which an earlier release had not stored");
            }
        }
    }

    /** The times of the compactions after the last other applied entry with a time, oldest first. */
    private static Deque<Time> ofLastCompactions(SegmentedLog log, Store store) throws IOException {
        Deque<Time> times = new ArrayDeque<>();
        long applied = store.appliedIndex();
        for (long index = applied; index > applied - MAX_ENTRIES; index--) {
            RaftEntry entry = EntryCodec.decode(log.read(index));
            if (entry == null || (index == applied && entry.id().term() != store.appliedTerm())) {
                break; // the log does not have what the store has applied
            } else if (entry.proposal() == null) {
                continue;
            }
            Proposal proposal = ProposalCodec.decode(entry.proposal());
            if (proposal.clusterMillis() > 0) {
                if (!(proposal.writes().get(0).command() instanceof Command.Compact)) {
                    break;
                }
                times.push(new Time(proposal.clusterMillis(), entry.id().term()));
            }
        }
        return times;
    }
}
