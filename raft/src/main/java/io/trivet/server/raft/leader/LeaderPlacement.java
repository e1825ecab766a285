package io.trivet.server.raft.leader;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus.Candidacy;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.text.Durations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node, as the leader, hands over to a voter with a higher {@code raft.leader_priority}. Elections ignore priorities,
 * so any voter can win one.
 *
 * <p>The voter must have been {@linkplain LeaderFitnessRules fit} without interruption for a time that grows with each recent <i>loss</i>: a voter
 * with a lower priority has succeeded it, or it has failed to take over. Every node sees every change of the leader, so the next leader
 * knows those without a message.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class LeaderPlacement {
    /** For how long a leader that an operator has chosen ignores priorities. */
    public static final Duration HOLD = Duration.ofMinutes(10);

    public static final Duration FIRST_PROBATION = Duration.ofSeconds(10);

    /** The probations, indexed by the number of recent losses. The first loss costs nothing, as it may be a restart. */
    private static final List<Duration> PROBATIONS = List.of(
            FIRST_PROBATION, FIRST_PROBATION, Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofHours(1));

    /**
     * How long a loss counts: long enough that a member which fails after each longest probation stays at that
     * probation.
     */
    private static final Duration RECENT = Duration.ofHours(6);

    private static final int MAX_CHANGES = 1000;

    private record Change(String from, String to, long at) {}

    private final Scheduler scheduler;
    private final String self;
    private final Deque<Change> changes = new ArrayDeque<>();
    private final Map<String, Long> fitSince = new HashMap<>();
    private @Nullable String leader;
    private long heldUntil;
    private volatile int priority;
    private volatile List<String> unreachable = List.of();
    private volatile boolean mayOutrank;
    private volatile String deferral = "";

    /** @param self the id of this node */
    public LeaderPlacement(Scheduler scheduler, String self, int priority) {
        this.scheduler = scheduler;
        this.self = self;
        this.priority = priority;
        this.heldUntil = scheduler.nanoTime();
    }

    /** The candidacy for this node's status. Takes no lock. */
    public Candidacy candidacy(boolean isPartitioned) {
        return new Candidacy(priority, unreachable, deferral, isPartitioned);
    }

    /** Called when this node has asked all members for their status. */
    public synchronized void probed(ClusterStatus cluster) {
        unreachable = cluster.members().stream()
                .filter(member -> member.status().role() == Role.UNREACHABLE)
                .map(member -> member.member().id())
                .toList();
        MemberView leading = cluster.member(cluster.leader());
        mayOutrank = leading == null
                || leading.status().role() == Role.UNREACHABLE
                || (leader != null && !leader.equals(cluster.leader()))
                || leading.priority() < priority;
    }

    /** Whether this node may have a higher priority than the leader. It then has to find out often which members it reaches. */
    public boolean mayOutrankLeader() {
        return mayOutrank;
    }

    /** Records a new leader; null if this node does not know its id. */
    public synchronized void ledBy(@Nullable String next) {
        if (leader != null && next != null && !next.equals(leader)) {
            record(leader, next);
        }
        if (!self.equals(next)) {
            heldUntil = scheduler.nanoTime();
        }
        leader = next;
        mayOutrank = true;
        fitSince.clear();
        deferral = "";
    }

    /** Starts the hold after an operator has made this node the leader. It is cancelled when another node leads. */
    public synchronized void hold() {
        heldUntil = scheduler.nanoTime() + HOLD.toNanos();
    }

    /** Called when this node is stopping. It reports the lowest priority from now on, so that no leader prefers it. */
    public void withdraw() {
        priority = 0;
    }

    /** Records a loss for a member that has failed to take over, as the attempt has delayed writes. */
    public synchronized void failed(String member) {
        record(member, self);
    }

    private void record(String from, String to) {
        changes.addLast(new Change(from, to, scheduler.nanoTime()));
        if (changes.size() > MAX_CHANGES) {
            changes.removeFirst();
        }
    }

    /**
     * The leader has to call this with each status. Returns the voter to hand over to now, or null. All probations then start again, so
     * there is one attempt at a time.
     */
    public synchronized @Nullable MemberView choose(ClusterStatus cluster) {
        List<MemberView> preferred = cluster.members().stream()
                .filter(member -> member.status().role() == Role.FOLLOWER && member.priority() > priority)
                .sorted(Comparator.comparingInt(MemberView::priority).reversed())
                .toList();
        fitSince.keySet()
                .retainAll(preferred.stream().map(view -> view.member().id()).toList());
        String first = "";
        for (MemberView member : preferred) {
            String obstacle = obstacle(cluster, member);
            if (obstacle.isEmpty()) {
                fitSince.clear();
                return member;
            } else if (first.isEmpty()) {
                first = member.member().id() + " has a higher priority, but " + obstacle;
            }
        }
        deferral = first;
        return null;
    }

    /** Why a voter does not get the leadership now; empty if it does. */
    private String obstacle(ClusterStatus cluster, MemberView member) {
        String id = member.member().id();
        long now = scheduler.nanoTime();
        String objection = LeaderFitnessRules.objection(cluster, member);
        if (!objection.isEmpty()) {
            fitSince.remove(id);
            return objection;
        }
        int losses = losses(cluster, member);
        long since = fitSince.computeIfAbsent(id, absent -> now);
        long left = PROBATIONS.get(Math.min(losses, PROBATIONS.size() - 1)).toNanos() - (now - since);
        if (heldUntil - now > Math.max(0, left)) {
            return "an operator's transfer holds for another " + Durations.format(Duration.ofNanos(heldUntil - now));
        } else if (left <= 0) {
            return "";
        }
        return "must stay healthy for another " + Durations.format(Duration.ofNanos(left))
                + (losses > 1 ? ", as it has lost the leadership " + losses + " times" : "");
    }

    /**
     * Counts a member's recent losses. A successor that does not respond may have had a higher priority, so it does not
     * count.
     */
    private int losses(ClusterStatus cluster, MemberView member) {
        long now = scheduler.nanoTime();
        return (int) changes.stream()
                .filter(change -> change.from().equals(member.member().id()) && now - change.at() < RECENT.toNanos())
                .filter(change -> {
                    MemberView next = cluster.member(change.to());
                    return next != null
                            && next.status().role() != Role.UNREACHABLE
                            && next.priority() < member.priority();
                })
                .count();
    }
}
