package io.trivet.server.raft.repair;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.storage.RaftMeta;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a repaired node must have, so that it goes back on no vote and no acknowledgement. Decision 0031 has the proof.
 *
 * <ul>
 *   <li>If it knows its vote and its last entry, it keeps the vote. Its new log ends with that entry, or is another member's log that is
 *       more up to date.
 *   <li>Otherwise it needs the reports of all other voters. It takes the log that is most up to date, and the highest term, in which it
 *       votes for no other.
 * </ul>
 *
 * @param last the entry with which the new log ends
 * @param source the member that has reported that entry; null if it is this node's own
 * @param applied an entry up to that one which is committed
 * @param term the lowest term that the node may be in
 * @param keepsVote whether its vote holds, if it stays in the term of that vote
 */
public record RepairPlan(EntryId last, @Nullable Address source, EntryId applied, long term, boolean keepsVote) {
    /**
     * Returns the plans that are safe, the one with the shortest log first.
     *
     * @param reports the reports of the other members, all made after this node's last message in Raft
     * @throws NotYetException when they do not prove what this node may have voted for or acknowledged
     */
    public static List<RepairPlan> make(HardState own, Map<Address, DonorReport> reports, Address self)
            throws NotYetException {
        AcknowledgedPosition acknowledged = reports.values().stream()
                .map(DonorReport::acknowledged)
                .reduce(AcknowledgedPosition.NONE, AcknowledgedPosition::merge);
        Map.Entry<Address, DonorReport> best = reports.entrySet().stream()
                .filter(report -> report.getValue().runs())
                .max(Comparator.comparing(report -> report.getValue().last()))
                .orElse(null);
        RaftMeta.Vote vote = own.vote();
        EntryId last = own.last();
        if (vote != null && last != null && !acknowledged.exceeds(new Position(vote.term(), last.index()))) {
            RepairPlan same = new RepairPlan(last, null, own.applied(), vote.term(), true);
            return best == null || best.getValue().last().compareTo(last) <= 0
                    ? List.of(same)
                    : List.of(same, following(best, own, acknowledged, vote.term(), true));
        } else if (best == null) {
            throw new NotYetException("for the other voters, as it may have forgotten what it promised them");
        }
        List<Address> silent = silentVoters(best.getValue(), reports, self);
        if (!silent.isEmpty()) {
            throw new NotYetException(
                    "for the voters at " + silent + ", as it may have forgotten what it promised them");
        } else if (best.getValue().voters().stream().allMatch(self::equals)) {
            throw new NotYetException("in vain, as it is the only voter, and may have forgotten what it promised");
        }
        long term = reports.values().stream()
                .mapToLong(DonorReport::term)
                .reduce(vote == null ? 0 : vote.term(), Math::max);
        return List.of(following(best, own, acknowledged, term, false));
    }

    /**
     * The term and the vote of the repaired node. A vote for itself keeps it from voting for another in a term in which it may have voted.
     *
     * @param snapshotTerm the term of the new directory's snapshot; 0 without one
     */
    public RaftMeta.Vote hardState(HardState own, long snapshotTerm, Address self) {
        long newTerm = Math.max(term, Math.max(last.term(), snapshotTerm));
        RaftMeta.Vote vote = own.vote();
        return new RaftMeta.Vote(
                newTerm,
                keepsVote && vote != null && vote.term() == newTerm ? vote.candidate() : self.toString(),
                null);
    }

    /**
     * The voters without a usable report, by the newest log's configuration. A member that has responded at two of
     * their addresses counts for neither.
     */
    private static List<Address> silentVoters(DonorReport best, Map<Address, DonorReport> reports, Address self) {
        List<String> ids = best.voters().stream()
                .distinct()
                .map(reports::get)
                .filter(Objects::nonNull)
                .map(DonorReport::id)
                .toList();
        return best.voters().stream()
                .filter(voter -> !voter.equals(self))
                .filter(voter -> {
                    DonorReport report = reports.get(voter);
                    return report == null || !report.runs() || Collections.frequency(ids, report.id()) > 1;
                })
                .toList();
    }

    private static RepairPlan following(
            Map.Entry<Address, DonorReport> best,
            HardState own,
            AcknowledgedPosition acknowledged,
            long term,
            boolean keepsVote)
            throws NotYetException {
        DonorReport source = best.getValue();
        long lastIndex = source.last().index();
        long committed = Math.max(own.committedIndex(), acknowledged.applied());
        if (lastIndex < committed) {
            throw new NotYetException("for a member that has index " + committed + ", which it had applied");
        }
        // A leader may have sent this node entries that it never synced itself. That acknowledged position does not
        // hold in a later term.
        long least =
                acknowledged.exceeds(new Position(term, lastIndex)) ? Math.max(term, acknowledged.term()) + 1 : term;
        EntryId applied = source.applied().index() > own.applied().index() ? source.applied() : own.applied();
        return new RepairPlan(source.last(), best.getKey(), applied, least, keepsVote);
    }
}
