package io.trivet.server.raft.admin;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.leader.LeaderFitnessRules;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.Electorate;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus.Candidacy;
import io.trivet.server.raft.peer.RepeatFilter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a leader hands over because no quorum can connect to it, as when its name leads to another node. Its own connections still
 * carry its heartbeats. So no follower begins an election, although none can serve a read or forward a write.
 *
 * <p>It hands over only to a voter that reaches a quorum. Without one, no other leader could be elected, and this one still serves its own
 * clients. Thread-safe; nothing blocks.
 */
public final class LeaderAccess {

    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    /**
     * A follower that cannot connect to its leader asks for the members' status twice a second. Its report may be as
     * old as that interval plus the probe's timeout.
     */
    private static final Duration AGE_OF_REPORT = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final String self;
    private final Duration timeout;
    private final RepeatFilter log = new RepeatFilter();
    private long term;

    /** When the leader hands over, unless a quorum connects before; null while one does. */
    private @Nullable Deadline due;

    /** @param self the id of this node */
    public LeaderAccess(Scheduler scheduler, String self, Duration electionTimeout) {
        this.scheduler = scheduler;
        this.self = self;
        this.timeout = electionTimeout.multipliedBy(2).plus(AGE_OF_REPORT);
    }

    /** The leader has to call this with each status. Returns the voter to hand over to now, or null. The wait then begins again. */
    public synchronized @Nullable MemberView successor(ClusterStatus cluster, Electorate electorate) {
        List<MemberView> following = cluster.members().stream()
                .filter(member ->
                        electorate.others().containsValue(member.member().raft()))
                .filter(member -> self.equals(member.status().leader()))
                .toList();
        List<String> partitioned = following.stream()
                .filter(member -> member.status().candidacy().isPartitioned())
                .map(member -> member.member().id())
                .toList();
        if (partitioned.isEmpty() || following.size() - partitioned.size() >= electorate.needed()) {
            due = null;
            return null;
        } else if (due == null || term != electorate.term()) {
            term = electorate.term();
            due = Deadline.after(timeout, scheduler);
        }
        if (!due.hasPassed()) {
            return null;
        }
        due = null;
        MemberView successor = LeaderFitnessRules.successor(
                cluster, member -> following.contains(member) && reachesQuorum(member, following, electorate));
        String line = String.join(" and ", partitioned) + " cannot connect to the leader of term " + term + ", " + self
                + (successor == null
                        ? ". It leads on, as no other voter reaches a quorum"
                        : ", so it hands over to " + successor.member().id());
        if (log.isNew(line)) {
            LOG.warn(line);
        }
        return successor;
    }

    /**
     * Whether a voter reaches a quorum. It takes this node's place in the count, so it needs as many other voters as
     * this node does.
     */
    private boolean reachesQuorum(MemberView voter, List<MemberView> following, Electorate electorate) {
        Candidacy reported = voter.status().candidacy();
        long others = following.stream()
                .filter(other -> !other.equals(voter)
                        && !reported.unreachable().contains(other.member().id()))
                .count();
        return others + (reported.isPartitioned() ? 0 : 1) >= electorate.needed();
    }
}
