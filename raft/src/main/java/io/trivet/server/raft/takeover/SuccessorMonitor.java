package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.folder.Incarnation;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out that other members have taken over. They send nothing to a member that they have left out, and a member
 * that they include may have missed the notification. So a node asks at its start, while it has no leader, and whenever
 * a member does not respond. A claim must pass {@link Witnesses} before it is followed. Thread-safe; nothing blocks.
 */
record SuccessorMonitor(
        Scheduler scheduler,
        String self,
        Members members,
        PeerTransport transport,
        TakeoverCalls calls,
        Succession succession) {

    static final Duration INTERVAL = Duration.ofMillis(500);

    /**
     * Runs at the {@link #INTERVAL}.
     *
     * @param known the members as this node's log has them
     */
    void check(Membership known, boolean hasLeader) {
        List<Member> doubtful = others(known).stream()
                .filter(other -> !hasLeader
                        || !transport.troubles(List.of(Members.raft(other))).isEmpty())
                .toList();
        if (!doubtful.isEmpty()) {
            ask(doubtful, known, INTERVAL); // this node may serve meanwhile, so it does not wait for long
        }
    }

    /**
     * Asks all members. Completes when a successor is recorded, a member reports that this incarnation has a leader, or
     * all have responded or timed out.
     */
    CompletableFuture<?> askAll(Membership known) {
        return CompletableFuture.anyOf(succession.noted(), ask(others(known), known, TakeoverCalls.TIMEOUT));
    }

    private List<Member> others(Membership known) {
        return known.members().stream()
                .filter(member -> !member.id().equals(self))
                .toList();
    }

    /** @param timeout how long the other members have to object to a takeover that leaves this node out */
    private CompletableFuture<?> ask(List<Member> asked, Membership known, Duration timeout) {
        Witnesses witnesses = new Witnesses(members.incarnation(), members.instance(), known);
        return Responses.until(
                asked,
                Deadline.after(TakeoverCalls.TIMEOUT, scheduler),
                (member, by) -> presence(member, by)
                        .thenCompose(presence ->
                                consider(witnesses, member, presence, timeout).thenApply(done -> presence)),
                presence -> presence.identity().isOf(members.incarnation()) && presence.hasLeader());
    }

    private CompletableFuture<Presence> presence(Member of, Deadline deadline) {
        return calls.presence(Members.raft(of), deadline);
    }

    private CompletableFuture<Void> consider(Witnesses witnesses, Member member, Presence presence, Duration timeout) {
        Incarnation claimed = witnesses.successor(Map.of(member, presence));
        if (claimed == null) {
            return CompletableFuture.completedFuture(null);
        } else if (claimed.hasFounder(members.instance())) {
            return succession.follow(claimed);
        }
        return Responses.ofAll(others(witnesses.known()), Deadline.after(timeout, scheduler), this::presence)
                .thenCompose(all -> {
                    Map<Member, Presence> responses = new HashMap<>(Map.of(member, presence));
                    responses.putAll(all.received());
                    Incarnation confirmed = witnesses.successor(responses);
                    return confirmed == null ? CompletableFuture.completedFuture(null) : succession.follow(confirmed);
                });
    }
}
