package io.trivet.server.raft.status;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The members' lag in time: the age of the oldest committed entry that a member lacks, or may lack.
 *
 * <p>The leader measures it for the others whenever they report their status. Each node also has an upper bound for
 * itself, which needs no leader. Both grow with the time for which there is no contact, and both use only this node's
 * monotonic clock. Thread-safe.
 */
public final class TimeBehind {
    /**
     * A member's lag begins to grow once its next status is missing for this long. Otherwise it would rise and fall
     * with each poll. The leader polls twice a second, and waits half a second for the response.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private record Measured(long at, Duration behind) {}

    private final Scheduler scheduler;
    private final String self;
    private final Leadership leadership;
    private final LongSupplier committedIndex;
    private final BooleanSupplier knowsLeader;
    private final Duration probeInterval;
    private final CommitTimes commits = new CommitTimes();
    private final Map<String, Measured> others = new HashMap<>();
    private long measuredTerm;
    private volatile Supplier<@Nullable Duration> staleness = () -> null;

    /**
     * @param self the id of this node
     * @param probeInterval how often this node confirms that it is up to date
     */
    TimeBehind(
            Scheduler scheduler,
            String self,
            Leadership leadership,
            LongSupplier committedIndex,
            BooleanSupplier knowsLeader,
            Duration probeInterval) {
        this.scheduler = scheduler;
        this.self = self;
        this.leadership = leadership;
        this.committedIndex = committedIndex;
        this.knowsLeader = knowsLeader;
        this.probeInterval = probeInterval;
    }

    /** @param lastConfirmed how long ago this node last confirmed that it is up to date; null before the first time */
    public void start(Supplier<@Nullable Duration> lastConfirmed) {
        staleness = lastConfirmed;
    }

    /** Measures another member by the status that has just arrived from it, if this node leads. */
    synchronized void statusReceived(String member, MemberStatus status) {
        clearEarlierTerm();
        if (!leadership.isEstablished() || status.role() == Role.UNREACHABLE) {
            return;
        }
        long now = scheduler.nanoTime();
        commits.add(committedIndex.getAsLong(), now);
        Duration age = commits.age(status.appliedIndex() + 1);
        // If it lacks entries from before this term, only the member can know their age.
        Duration behind = age == null ? status.behind().get(member) : age;
        if (behind == null) {
            others.remove(member);
        } else {
            others.put(member, new Measured(now, behind));
        }
    }

    /** Drops the members that were removed. */
    synchronized void retain(Collection<String> members) {
        others.keySet().retainAll(members);
    }

    /** The lag by node id: of this node, and on the leader of the others. A member is missing if its lag is unknown. */
    public synchronized Map<String, Duration> known() {
        clearEarlierTerm();
        long now = scheduler.nanoTime();
        Map<String, Duration> known = new HashMap<>();
        others.forEach((member, last) -> {
            Duration silent = Duration.ofNanos(now - last.at());
            known.put(member, silent.compareTo(GRACE) > 0 ? last.behind().plus(silent) : last.behind());
        });
        Duration own = staleness.get();
        if (own != null) {
            boolean keepsUp = knowsLeader.getAsBoolean() && own.compareTo(probeInterval.plus(GRACE)) <= 0;
            known.put(self, keepsUp ? Duration.ZERO : own);
        }
        return known;
    }

    private void clearEarlierTerm() {
        long term = leadership.leadingTerm();
        if (term != measuredTerm) {
            measuredTerm = term;
            commits.clear();
            others.clear();
        }
    }
}
