package io.trivet.server.raft.status;

import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Room;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether every member that responds has space for more data, and for how much. The leader checks this before data enters the
 * log, as all replicas must apply what is in the log. Observers do not count, nor do members that wait for space for a
 * snapshot. Thread-safe; nothing blocks.
 */
public final class ClusterSpace {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSpace.class);

    private final String self;
    private final OwnCondition own;
    private final Leadership leadership;
    private volatile String others = "";
    private volatile long othersFreeBytes = MemberStatus.UNKNOWN_SPACE;
    private final WriteBudget smallWrites = new WriteBudget();
    private final WriteBudget largeWrites = new WriteBudget();
    private volatile boolean isReclaiming;
    private volatile Demand demand = Demand.NONE;

    /** A member's {@link Room#compactionGoal}. */
    private record Demand(String member, long revision) {
        static final Demand NONE = new Demand("", 0);

        static Demand of(MemberView view) {
            return new Demand(view.member().id(), view.status().room().compactionGoal());
        }
    }

    /** Guarded by this. */
    private final List<Reservation> reservations = new ArrayList<>();

    /** Space for an entry's history. It stays reserved until all members have reported their space after that entry. */
    public static final class Reservation {
        private final long bytes;
        private volatile long index = Long.MAX_VALUE;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        public long bytes() {
            return bytes;
        }

        /** Records that the entry has its outcome or has failed, when this node had applied the log up to an index. */
        public void endsAt(long appliedIndex) {
            index = appliedIndex;
        }
    }

    /**
     * Knows of no shortage of the others before the first {@link #update}.
     *
     * @param self the id of this node
     */
    public ClusterSpace(String self, OwnCondition own, Leadership leadership) {
        this.self = self;
        this.own = own;
        this.leadership = leadership;
    }

    /** On the leader: which member has no space, why, and what to do about it. Empty when all have, and on other nodes. */
    public String shortage() {
        if (!leadership.isEstablished()) {
            return "";
        }
        String here = own.shortage();
        return here.isEmpty() ? others : describe(self, here);
    }

    /**
     * Reserves space for the history of one entry, at least 1 byte: half of what the fullest disk has left beside earlier
     * reservations. The other half is for the log, RocksDB's compactions, and what was written since the last report.
     */
    public synchronized Reservation reserveHistory() {
        long reserved = reservations.stream().mapToLong(Reservation::bytes).sum();
        Reservation reservation =
                new Reservation(Math.max(1, (Math.min(own.freeBytes(), othersFreeBytes) - reserved) / 2));
        reservations.add(reservation);
        return reservation;
    }

    /** Counts a write that adds data against the room of the fullest member. Returns false if that is used up. */
    public boolean tryTake(int bytes, boolean isSmall) {
        return (isSmall ? smallWrites : largeWrites).tryTake(bytes);
    }

    /** Whether a member is beyond its limits, so that writes are refused or wait. */
    public boolean isUsedUp() {
        return isReclaiming || !shortage().isEmpty();
    }

    /** Whether a full member cannot afford any history, and a compaction would free some space. */
    public boolean needsAllHistory() {
        return demand.revision() == Room.ALL_HISTORY && own.compactionFreesSpace();
    }

    /** The revision up to which history has to give way; 0 for none, or {@link Room#ALL_HISTORY}. */
    public long compactionGoal() {
        long revision = demand.revision();
        return revision != Room.ALL_HISTORY || own.compactionFreesSpace() ? revision : 0;
    }

    /** The id of the member with the highest {@link #compactionGoal}. */
    public String fullestMember() {
        return demand.member();
    }

    /** Discards the other members' reports, as this node does not lead. */
    public synchronized void reset() {
        reservations.clear();
        others = "";
        othersFreeBytes = MemberStatus.UNKNOWN_SPACE;
        updateRoom(List.of());
    }

    /** Updates the shortage, the free space and the room from the members' status. */
    public synchronized void update(ClusterStatus cluster) {
        String found = cluster.members().stream()
                .filter(view -> !view.member().id().equals(self) && !view.observer())
                .filter(view ->
                        !view.status().shortage().isEmpty() && !view.status().waitsForSpace())
                .map(view -> describe(view.member().id(), view.status().shortage()))
                .findFirst()
                .orElse("");
        if (found.isEmpty() != others.isEmpty()) {
            LOG.warn("{}", found.isEmpty() ? "all other members have space for more data again" : found);
        }
        others = found;
        othersFreeBytes = cluster.members().stream()
                .filter(view -> !view.member().id().equals(self) && !view.observer())
                .filter(view -> !view.status().waitsForSpace())
                .mapToLong(view -> view.status().freeBytes())
                .min()
                .orElse(MemberStatus.UNKNOWN_SPACE);
        reservations.removeIf(reservation -> cluster.members().stream()
                .filter(view -> !view.observer() && !view.status().waitsForSpace())
                .filter(view -> view.status().freeBytes() != MemberStatus.UNKNOWN_SPACE)
                .allMatch(view -> view.status().appliedIndex() >= reservation.index));
        updateRoom(cluster.members().stream()
                .filter(view -> !view.observer() && !view.status().waitsForSpace())
                .toList());
    }

    private void updateRoom(List<MemberView> members) {
        List<Room> rooms = members.stream().map(view -> view.status().room()).toList();
        smallWrites.renew(rooms.stream().mapToLong(Room::smallBytes).reduce(Room.UNKNOWN.smallBytes(), Math::min));
        largeWrites.renew(rooms.stream().mapToLong(Room::largeBytes).reduce(Room.UNKNOWN.largeBytes(), Math::min));
        isReclaiming = rooms.stream().anyMatch(Room::isUsedUp);
        demand = members.stream()
                .map(Demand::of)
                .max(Comparator.comparingLong(Demand::revision))
                .orElse(Demand.NONE);
    }

    private static String describe(String member, String shortage) {
        return member + " has no space for more data: " + shortage;
    }
}
