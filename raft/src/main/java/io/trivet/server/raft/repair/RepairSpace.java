package io.trivet.server.raft.repair;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.RepairDirectory;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.StorageSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides when a repair lacks space, and when it may delete old data for it. Used by one thread, which it blocks. */
final class RepairSpace {
    private final RepairDirectory repair;
    private final NodeConfig.Limits limits;
    private final Donors donors;
    private final long ownCommitted;

    /** The highest commit index of any member when space was last lacking; 0 before that. */
    private long committedBefore;

    /** @param ownCommitted the index up to which this node knows its entries to be committed */
    RepairSpace(RepairDirectory repair, NodeConfig.Limits limits, Donors donors, long ownCommitted) {
        this.repair = repair;
        this.limits = limits;
        this.donors = donors;
        this.ownCommitted = ownCommitted;
    }

    /**
     * Why the node must not rejoin with its complete new directory; empty when it may. A voter without its reserve makes the whole cluster
     * refuse new data. That does no harm where the others refuse it anyway, or have no quorum.
     *
     * @param base the snapshot in that directory; null without one
     */
    String shortage(@Nullable StoredSnapshot base, Map<Address, DonorReport> reports) throws IOException {
        try (SegmentedLog log = SegmentedLog.forReading(DataFiles.log(repair.part()))) {
            String shortage = StorageSpace.repairShortage(
                    repair.part(), base == null ? 0 : base.manifest().partBytes(), log.bytesFrom(0), limits);
            return shortage.isEmpty() || ask(reports).acceptNewData() ? shortage : "";
        }
    }

    /**
     * Like {@link RepairDirectory#makeSpace}, but only while the others are a quorum without this node, and have what was
     * committed a moment ago.
     *
     * @return what was deleted; null when nothing was
     */
    @Nullable Path delete(Map<Address, DonorReport> reports, boolean keepsSnapshots) throws IOException {
        long committed =
                reports.values().stream().mapToLong(DonorReport::committedIndex).reduce(ownCommitted, Math::max);
        // While clients write, a follower never has the leader's latest commit index.
        long due = committedBefore == 0 ? committed : committedBefore;
        committedBefore = committed;
        return ask(reports).areQuorum(due) ? repair.makeSpace(keepsSnapshots) : null;
    }

    /** @param voters the number of voters in the cluster */
    private record IntactVoters(List<MemberStatus> statuses, int voters) {
        /** Whether a quorum can acknowledge entries, and has all entries up to an index. */
        boolean areQuorum(long index) {
            return statuses.stream()
                            .filter(status -> status.hasCaughtUpTo(index))
                            .count()
                    > voters / 2;
        }

        boolean acceptNewData() {
            return areQuorum(0)
                    && statuses.stream().allMatch(status -> status.shortage().isEmpty());
        }
    }

    /** Asks the intact voters for their status. The voters are those of the newest log. */
    private IntactVoters ask(Map<Address, DonorReport> reports) {
        List<Address> voters = reports.values().stream()
                .filter(DonorReport::runs)
                .max(Comparator.comparing(DonorReport::last))
                .map(DonorReport::voters)
                .orElse(List.of());
        List<Address> intact = reports.entrySet().stream()
                .filter(report -> report.getValue().state() == DonorReport.State.SOUND)
                .map(Map.Entry::getKey)
                .filter(voters::contains)
                .toList();
        return new IntactVoters(donors.statuses(intact), voters.size());
    }
}
