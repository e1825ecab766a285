package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.Confirmations.Tally;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other voters for their confirmations. Most rounds ask only the nearest ones that make a quorum. Thread-safe.
 *
 * <p>JRaft's own round is not used. Its heartbeats share one field for their responses, so one success can count twice.
 */
final class QuorumRound {

    private static final Question<TermConfirmation> CONFIRMATION =
            new Question<>(PeerRequest.Kind.CONFIRM, PeerCodec::decodeConfirmation);

    /** How often all voters are asked, to find the nearest. */
    private static final long RACE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * After a round that takes longer, all voters are asked: there was a fault, or they are so distant that asking all
     * costs nothing.
     */
    private static final long MAX_ROUND_TRIP_NANOS = Duration.ofMillis(250).toNanos();

    /** The voters that have confirmed the last round, and how long that took. */
    private record Nearest(List<Address> voters, long roundTripNanos) {}

    private final Scheduler scheduler;
    private final PeerTransport transport;
    private final Duration nearestTimeout;
    private final Supplier<Deadline> deadlines;
    private volatile @Nullable Nearest nearest;
    private volatile long racedAt;

    /**
     * @param nearestTimeout how much longer than in the last round the nearest voters may take, before all are asked
     * @param deadlines supplies the deadline of a round that asks all voters, as in {@link FollowerRound}
     */
    QuorumRound(Scheduler scheduler, PeerTransport transport, Duration nearestTimeout, Supplier<Deadline> deadlines) {
        this.scheduler = scheduler;
        this.transport = transport;
        this.nearestTimeout = nearestTimeout;
        this.deadlines = deadlines;
    }

    /** Completes with whether a quorum has confirmed the index. Never fails. */
    CompletableFuture<Boolean> confirm(Tally tally) {
        Nearest known = nearest;
        if (tally.isQuorum()) {
            return CompletableFuture.completedFuture(true);
        } else if (known == null || scheduler.nanoTime() - racedAt >= RACE_INTERVAL_NANOS) {
            return askAll(tally);
        }
        return ask(known.voters(), tally, Deadline.after(nearestTimeout.plusNanos(known.roundTripNanos()), scheduler))
                .thenCompose(isConfirmed -> isConfirmed ? CompletableFuture.completedFuture(true) : askAll(tally));
    }

    private CompletableFuture<Boolean> askAll(Tally tally) {
        racedAt = scheduler.nanoTime();
        return ask(tally.voters(), tally, deadlines.get());
    }

    private CompletableFuture<Boolean> ask(Collection<Address> voters, Tally tally, Deadline deadline) {
        long askedAt = scheduler.nanoTime();
        CompletableFuture<Boolean> completed = new CompletableFuture<>();
        CompletableFuture<Boolean> noted = completed.thenApply(isConfirmed -> {
            long took = scheduler.nanoTime() - askedAt;
            nearest = isConfirmed && took < MAX_ROUND_TRIP_NANOS ? new Nearest(tally.first(), took) : null;
            return isConfirmed;
        });
        AtomicInteger pending = new AtomicInteger(voters.size());
        for (Address voter : voters) {
            transport.ask(voter, CONFIRMATION, deadline).whenComplete((confirmation, failure) -> {
                if (failure == null) {
                    tally.add(confirmation);
                }
                if (pending.decrementAndGet() == 0 || tally.isQuorum()) {
                    completed.complete(tally.isQuorum());
                }
            });
        }
        return voters.isEmpty() ? CompletableFuture.completedFuture(false) : noted;
    }
}
