package io.trivet.server.raft.status;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.raft.leader.LeaderPlacement;
import io.trivet.server.raft.membership.MemberSource;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.server.raft.peer.Role;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks every member for its status, in parallel and with a short deadline. So any node can report on the whole cluster.
 */
public final class ClusterProbe implements MemberSource {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final Scheduler scheduler;
    private final String self;
    private final Members members;
    private final PeerTransport transport;
    private final OwnStatus ownStatus;
    private final TimeBehind behind;
    private final LeaderPlacement placement;

    /** The applied index in each other member's latest status, by id. */
    private final Map<String, Long> applied = new ConcurrentHashMap<>();

    /** @param self the id of this node */
    ClusterProbe(
            Scheduler scheduler,
            String self,
            Members members,
            PeerTransport transport,
            OwnStatus ownStatus,
            TimeBehind behind,
            LeaderPlacement placement) {
        this.scheduler = scheduler;
        this.self = self;
        this.members = members;
        this.transport = transport;
        this.ownStatus = ownStatus;
        this.behind = behind;
        this.placement = placement;
    }

    /** The status of all members. Never fails: a member that does not respond within half a second is unreachable. */
    public CompletableFuture<ClusterStatus> ask() {
        MemberStatus own = ownStatus.get();
        List<Member> asked = members.list();
        List<String> ids = asked.stream().map(Member::id).toList();
        behind.retain(ids);
        applied.keySet().retainAll(ids);
        return Responses.ofAll(
                        asked,
                        Deadline.after(TIMEOUT, scheduler),
                        (member, by) ->
                                member.id().equals(self) ? CompletableFuture.completedFuture(own) : measure(member, by))
                .thenApply(found -> combine(
                        asked,
                        members::isObserver,
                        own,
                        asked.stream()
                                .map(member -> found.received().getOrDefault(member, MemberStatus.UNREACHABLE))
                                .toList()))
                .thenApply(cluster -> {
                    placement.probed(cluster);
                    return cluster;
                });
    }

    /**
     * The other members that have not reported to this node that they have applied a log index. One that has yet to join does not count: it
     * serves nothing until it has applied the later entry that admits it.
     */
    public List<String> mayLack(long index) {
        return members.current().members().stream()
                .filter(member -> !member.instance().isEmpty())
                .map(member -> member.id())
                .filter(id -> !id.equals(self) && applied.getOrDefault(id, 0L) < index)
                .toList();
    }

    @Override
    public Membership current() {
        return members.current();
    }

    @Override
    public MemberStatus statusOf(io.trivet.statemachine.command.Member member) {
        return status(Members.raft(member), Deadline.after(TIMEOUT, scheduler)).join();
    }

    /** Measures a member's lag when its own response arrives, as the slowest response may take half a second longer. */
    private CompletableFuture<MemberStatus> measure(Member member, Deadline deadline) {
        return status(member.raft(), deadline).thenApply(status -> {
            behind.statusReceived(member.id(), status);
            if (status.role() != Role.UNREACHABLE) {
                applied.put(member.id(), status.appliedIndex());
            }
            return status;
        });
    }

    private CompletableFuture<MemberStatus> status(Address of, Deadline deadline) {
        return transport.ask(of, Question.STATUS, deadline).exceptionally(failure -> MemberStatus.UNREACHABLE);
    }

    public static ClusterStatus combine(
            List<Member> members, Predicate<String> isObserver, MemberStatus own, List<MemberStatus> statuses) {
        long committed =
                statuses.stream().mapToLong(MemberStatus::committedIndex).max().orElse(0);
        List<MemberView> views = IntStream.range(0, statuses.size())
                .mapToObj(i -> {
                    MemberStatus status = statuses.get(i);
                    long lag = Math.max(0, committed - status.appliedIndex());
                    Member member = members.get(i);
                    boolean observes = isObserver.test(member.id());
                    return new MemberView(member, observes, observes ? status.ofObserver() : status, lag);
                })
                .toList();
        long term = statuses.stream().mapToLong(MemberStatus::term).max().orElse(0);
        int level = statuses.stream().mapToInt(MemberStatus::clusterLevel).max().orElse(0);
        return new ClusterStatus(leader(views), term, own.revision(), level, views);
    }

    /**
     * The leader that was reported with the latest term: a partitioned leader believes for a while that it still leads.
     * Null when that member itself reports that it does not lead: its followers notice only after an election timeout.
     */
    private static @Nullable String leader(List<MemberView> views) {
        MemberStatus latest = views.stream()
                .map(MemberView::status)
                .filter(status -> status.leader() != null)
                .max(Comparator.comparingLong(MemberStatus::term).thenComparing(status -> status.role() == Role.LEADER))
                .orElse(MemberStatus.UNREACHABLE);
        boolean denied = views.stream()
                .filter(view -> view.member().id().equals(latest.leader()))
                .anyMatch(view ->
                        view.status().role() != Role.LEADER && view.status().role() != Role.UNREACHABLE);
        return denied ? null : latest.leader();
    }
}
