package io.trivet.server.raft.belonging;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.raft.belonging.BelongingReport.Peer;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * One poll of the other members, for the reports from which {@link BelongingRules} decides. Nothing blocks, and no future fails.
 *
 * @param peers the other members, as far as this node knows them
 */
public record BelongingPoll(Scheduler scheduler, PeerTransport transport, BelongingRules rules, List<Peer> peers) {
    /** The timeout of each request. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * Asks some peers. Completes when all have responded or timed out, or with the first report that decides something. A claim that this
     * node was left out needs a second round: any member may know that its sender was removed.
     *
     * @param objectionTimeout how long the second round waits
     * @param isEnough whether a presence makes the other responses needless
     */
    public CompletableFuture<List<BelongingReport>> ask(
            List<Peer> asked, Duration objectionTimeout, Predicate<PresenceReport> isEnough) {
        Predicate<BelongingReport> ends = report ->
                isEnough.test(report.presence()) || !(rules.decide(List.of(report)) instanceof BelongingVerdict.Stays);
        return Responses.until(asked, Deadline.after(TIMEOUT, scheduler), this::report, ends)
                .thenApply(Responses::received)
                .thenCompose(first ->
                        isLeftOut(first) ? askAgain(first, objectionTimeout) : CompletableFuture.completedFuture(first))
                .thenApply(reports -> List.copyOf(reports.values()));
    }

    private boolean isLeftOut(Map<Peer, BelongingReport> reports) {
        return rules.decide(reports.values()) instanceof BelongingVerdict.TakenOver takenOver
                && !takenOver.successor().hasFounder(rules.instance());
    }

    private CompletableFuture<Map<Peer, BelongingReport>> askAgain(Map<Peer, BelongingReport> first, Duration timeout) {
        return Responses.ofAll(peers, Deadline.after(timeout, scheduler), this::report)
                .thenApply(second -> {
                    Map<Peer, BelongingReport> all = new HashMap<>(first);
                    all.putAll(second.received());
                    return all;
                });
    }

    /** An introduction waits for a quorum, so only a peer that lists this node as removed is asked for one. */
    private CompletableFuture<BelongingReport> report(Peer peer, Deadline deadline) {
        return transport.ask(peer.address(), PresenceReport.QUESTION, deadline).thenCompose(presence -> {
            if (!presence.identity().isOf(rules.own()) || !presence.removed().contains(rules.instance())) {
                return CompletableFuture.completedFuture(new BelongingReport(peer, presence, null));
            }
            return transport
                    .ask(peer.address(), Question.INTRODUCTION, Deadline.after(TIMEOUT, scheduler))
                    .handle((introduction, failure) -> new BelongingReport(peer, presence, introduction));
        });
    }
}
