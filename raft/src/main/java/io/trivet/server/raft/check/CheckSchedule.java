package io.trivet.server.raft.check;

import com.google.common.collect.Comparators;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.command.Command;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides on the leader when the replicas are compared: after a member has started or loaded a snapshot, and otherwise
 * as often as a budget of 1% of the time allows, if anything was applied since. Thread-safe; nothing blocks.
 *
 * <p>The last digest tells what the next will cost, plus what the store has grown by since. So a store that fills quickly is not compared
 * until the load is over, or {@link #LONGEST_DELAY} has passed.
 */
public final class CheckSchedule {
    private static final int PART_OF_TIME = 100;
    private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(10);

    /** After the last digest is done, the members have this long to fetch it. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** A digest reads about a hundred times this much in a second, so this much growth delays it by a second. */
    private static final long GROWTH_PER_SECOND = 1 << 20;

    /** The most that growth delays a comparison. */
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(10);

    private final Scheduler scheduler;
    private final LongSupplier storeBytes;
    private final Supplier<Duration> cost;
    private final Proposer proposer;
    private long busyAt;

    /** The index of the last check that this node has seen as the leader, and the size of its store at that moment. */
    private long lastIndex = -1;

    private long lastBytes;

    /**
     * @param cost how long this node's last digest has taken
     * @param storeBytes the size of this node's store
     */
    public CheckSchedule(Scheduler scheduler, Supplier<Duration> cost, LongSupplier storeBytes, Proposer proposer) {
        this.storeBytes = storeBytes;
        this.scheduler = scheduler;
        this.cost = cost;
        this.proposer = proposer;
        this.busyAt = scheduler.nanoTime();
    }

    /** Starts a check if the members' status shows that one is due. */
    public synchronized void update(ClusterStatus cluster) {
        List<MemberStatus> members = cluster.members().stream()
                .map(MemberView::status)
                .filter(member -> member.role() != Role.UNREACHABLE)
                .toList();
        long last = members.stream()
                .mapToLong(member -> member.check().index())
                .max()
                .orElse(0);
        if (last != lastIndex) {
            lastIndex = last;
            lastBytes = storeBytes.getAsLong();
        }
        long now = scheduler.nanoTime();
        if (members.stream()
                .anyMatch(member -> member.check().isReading() && member.fault().isEmpty())) {
            busyAt = now;
        } else if (members.size() > 1 && isDue(members, Duration.ofNanos(now - busyAt))) {
            busyAt = now;
            proposer.proposeHere(new Command.Check(false), Deadline.after(SHORTEST_INTERVAL, scheduler));
        }
    }

    /** Whether a check is due. A member that has not reached the last check yet will still take part in that one. */
    private boolean isDue(List<MemberStatus> members, Duration idle) {
        boolean hasMissed =
                members.stream().anyMatch(member -> member.check().index() == 0 && member.appliedIndex() >= lastIndex);
        boolean hasChanged = members.stream().anyMatch(member -> member.appliedIndex() > lastIndex);
        long growth = Math.max(0, storeBytes.getAsLong() - lastBytes);
        Duration delay = Comparators.min(LONGEST_DELAY, Duration.ofSeconds(growth / GROWTH_PER_SECOND));
        Duration interval = Comparators.max(
                SHORTEST_INTERVAL, cost.get().multipliedBy(PART_OF_TIME).plus(delay));
        return (hasMissed && idle.compareTo(GRACE) >= 0) || (hasChanged && idle.compareTo(interval) >= 0);
    }
}
