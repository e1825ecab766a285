package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.folder.Formation;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out that other members have taken over. They send nothing to a member that they have left out, and one of their own may have
 * missed the news. So a node asks at its start, while it has no leader, and whenever a member does not answer it. Thread-safe; nothing
 * blocks.
 */
final class SuccessorMonitor {
    static final Duration INTERVAL = Duration.ofMillis(500);

    private final Scheduler scheduler;
    private final String self;
    private final Members members;
    private final PeerTransport transport;
    private final TakeoverCalls calls;
    private final Succession succession;

    SuccessorMonitor(
            Scheduler scheduler,
            String self,
            Members members,
            PeerTransport transport,
            TakeoverCalls calls,
            Succession succession) {
        this.scheduler = scheduler;
        this.self = self;
        this.members = members;
        this.transport = transport;
        this.calls = calls;
        this.succession = succession;
    }

    /** Runs at the {@link #INTERVAL}. */
    void check(boolean hasLeader) {
        ask(others().stream()
                .filter(other ->
                        !hasLeader || !transport.troubles(List.of(other)).isEmpty())
                .toList());
    }

    /** Completes when a successor is noted, a member says that this formation has a leader, or all have had their time to answer. */
    CompletableFuture<?> askAll() {
        return ask(others());
    }

    private List<Address> others() {
        return members.current().members().stream()
                .filter(member -> !member.id().equals(self))
                .map(Survey::address)
                .toList();
    }

    private CompletableFuture<?> ask(List<Address> others) {
        Deadline deadline = Deadline.after(TakeoverCalls.PATIENCE, scheduler);
        CompletableFuture<Void> known = new CompletableFuture<>();
        CompletableFuture<?>[] answers = others.stream()
                .map(other -> calls.presence(other, deadline).thenCompose(presence -> {
                    Formation successor = presence == null ? null : presence.successorOf(members);
                    if (successor != null) {
                        return succession.follow(successor).thenRun(() -> known.complete(null));
                    } else if (presence != null && presence.isOf(members.formation()) && presence.hasLeader()) {
                        known.complete(null);
                    }
                    return CompletableFuture.completedFuture(null);
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.anyOf(known, CompletableFuture.allOf(answers));
    }
}
