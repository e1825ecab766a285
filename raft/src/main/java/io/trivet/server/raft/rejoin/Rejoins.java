package io.trivet.server.raft.rejoin;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.MemberChanges;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.MemberRefusal;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on the leader whether a newcomer replaces a member's earlier instance. The leader must itself find the
 * newcomer at the member's address, and the earlier instance must stay silent, before it is removed. Thread-safe;
 * nothing blocks.
 */
public final class Rejoins {
    private static final Logger LOG = LoggerFactory.getLogger(Rejoins.class);

    /**
     * For how many election timeouts the earlier instance must be silent. Safety does not depend on it; it protects a
     * member that still runs.
     */
    private static final int SILENT_TIMEOUTS = 3;

    private static final Duration DAY = Duration.ofDays(1);

    /** The other nodes. */
    public interface Peers {
        /** Asks the node at an address who it is. */
        CompletableFuture<NodeIdentity> identify(Address at, Deadline deadline);
    }

    /** The time since which this leader has found only a newcomer in the place of an instance. */
    private record Sighting(String newcomer, long term, long since) {}

    private record Rejoin(Member lost, long at) {}

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final Members members;
    private final Leadership leadership;
    private final MemberChanges changes;
    private final Peers peers;
    private final Predicate<String> audit;
    private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();
    private final List<Rejoin> recent = new ArrayList<>();

    /** @param audit records the rejoin of a member, or returns false if that is required and impossible; must not block */
    public Rejoins(
            Scheduler scheduler,
            NodeConfig config,
            Members members,
            Leadership leadership,
            MemberChanges changes,
            Peers peers,
            Predicate<String> audit) {
        this.scheduler = scheduler;
        this.config = config;
        this.members = members;
        this.leadership = leadership;
        this.changes = changes;
        this.peers = peers;
        this.audit = audit;
    }

    /** Creates the instance for a running node. */
    public static Rejoins of(NodeConfig config, RaftContext context, MemberChanges changes, Predicate<String> audit) {
        Peers peers = (at, deadline) ->
                context.transport().ask(at, Question.INTRODUCTION, deadline).thenApply(Introduction::identity);
        return new Rejoins(context.scheduler(), config, context.members(), context.leadership(), changes, peers, audit);
    }

    /** Records that an instance is alive, as it has sent a request. Each follower does so at its freshness probe. */
    public void recordContact(String instance) {
        sightings.remove(instance);
    }

    /** Takes the next step for a newcomer, which asks until it is a member. Fails as {@link MemberChanges#add}. */
    public CompletableFuture<Void> accept(Newcomer asking, Deadline deadline) {
        String newcomer = asking.identity().instance();
        Membership known = members.current();
        Member member = known.member(asking.identity().nodeId());
        if (!asking.rejoins()
                || !leadership.isEstablished()
                || member == null
                || member.instance().equals(newcomer)
                || known.removed().contains(newcomer)) {
            return changes.join(asking, deadline);
        }
        return requireAtAddress(member, newcomer, deadline)
                .thenCompose(found -> member.instance().isEmpty()
                        ? changes.join(asking, deadline)
                        : vacate(member, asking, deadline));
    }

    private CompletableFuture<Void> requireAtAddress(Member member, String newcomer, Deadline deadline) {
        return peers.identify(Members.raft(member), deadline.withTimeToRespond())
                .handle((found, failure) -> {
                    if (failure == null && found.instance().equals(newcomer)) {
                        return null;
                    }
                    sightings.remove(member.instance());
                    throw MemberRefusal.MEMBER_EXISTS.because(
                            (failure == null ? "the leader finds another node at " : "the leader does not reach it at ")
                                    + member.raft());
                });
    }

    private CompletableFuture<Void> vacate(Member lost, Newcomer asking, Deadline deadline) {
        if (!config.cluster().rejoins()) {
            throw refusal(lost, "cluster.rejoin is off on the leader, " + config.nodeId());
        }
        changes.requireLevel(asking);
        if (!isSilent(sighted(lost, asking))) {
            throw MemberRefusal.MEMBER_EXISTS.because("the leader waits until the earlier instance is silent");
        }
        return changes.vacate(lost, () -> record(lost), deadline);
    }

    private Sighting sighted(Member lost, Newcomer asking) {
        Sighting now = new Sighting(asking.identity().instance(), leadership.leadingTerm(), scheduler.nanoTime());
        return sightings.merge(
                lost.instance(),
                now,
                (old, next) -> old.newcomer().equals(next.newcomer()) && old.term() == next.term() ? old : next);
    }

    private boolean isSilent(Sighting first) {
        return first.term() == leadership.leadingTerm()
                && scheduler.nanoTime() - first.since()
                        >= SILENT_TIMEOUTS * config.raft().electionTimeout().toNanos();
    }

    /** Enforces the daily limit and audits a rejoin, once for each instance, however often its entry is proposed. */
    private synchronized void record(Member lost) {
        long now = scheduler.nanoTime();
        recent.removeIf(rejoin -> now - rejoin.at() >= DAY.toNanos());
        List<Member> earlier = recent.stream()
                .map(Rejoin::lost)
                .filter(member -> member.id().equals(lost.id()))
                .toList();
        if (earlier.contains(lost)) {
            return;
        }
        if (earlier.size() >= config.cluster().maxRejoinsPerDay()) {
            throw refusal(
                    lost,
                    "it has rejoined " + earlier.size()
                            + " times within 24 hours (cluster.max_rejoins_per_day), so check that its disk is persistent");
        } else if (!audit.test(lost.id())) {
            throw MemberRefusal.MEMBER_EXISTS.because(
                    "the leader, " + config.nodeId() + ", cannot write its audit log (audit.required)");
        }
        recent.add(new Rejoin(lost, now));
        LOG.warn("{} has lost its data directory, and rejoins with an empty one", lost.id());
    }

    private FailureException refusal(Member lost, String why) {
        return MemberRefusal.MEMBER_EXISTS.because(why + ". To go on, run this on " + config.nodeId() + ": "
                + Installation.command("member replace " + lost.id()));
    }
}
