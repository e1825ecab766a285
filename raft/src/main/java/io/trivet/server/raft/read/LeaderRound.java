package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader's read-index round: another voter is asked for its {@link io.trivet.server.raft.peer.Confirmation}, and then this node's store
 * must have reached the read index. Thread-safe.
 *
 * <p>JRaft's own round sends heartbeats to all, which wait at both ends for JRaft's queues, pools and lock: the leader
 * then needs a third more CPU time for each get. It is what {@link ReadRound} falls back to.
 */
final class LeaderRound implements ReadBarrier.Round {
    private static final byte[] NO_CONTENT = {};

    /** How often all are asked, to find the fastest. */
    private static final long RACE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /** A round that takes longer has met a fault, not a distant voter. */
    private static final long MAX_ROUND_TRIP_NANOS = Duration.ofMillis(250).toNanos();

    private final Scheduler scheduler;
    private final Confirmations confirmations;
    private final Members members;
    private final String self;
    private final PeerTransport transport;
    private final AppliedWaiters appliedIndexes;
    private final Duration patience;
    private final Supplier<Deadline> deadlines;

    /** The one to ask; null when that has to be found out. */
    private volatile @Nullable Address fastest;

    private volatile long racedAt;

    /** How long the last round waited for the voters. The nearest one may be in another site. */
    private volatile long roundTripNanos;

    /**
     * @param self the id of this node
     * @param appliedIndexes waits for an applied index of this node's store
     * @param patience how much longer than the last round to wait for a response; without one the round has failed
     * @param deadlines until when to wait for the store, as in {@link FollowerRound}
     */
    LeaderRound(
            Scheduler scheduler,
            Confirmations confirmations,
            Members members,
            String self,
            PeerTransport transport,
            AppliedWaiters appliedIndexes,
            Duration patience,
            Supplier<Deadline> deadlines) {
        this.scheduler = scheduler;
        this.confirmations = confirmations;
        this.members = members;
        this.self = self;
        this.transport = transport;
        this.appliedIndexes = appliedIndexes;
        this.patience = patience;
        this.deadlines = deadlines;
    }

    @Override
    public void start(Consumer<Result> done) {
        ReadIndex index = confirmations.unconfirmed();
        if (index == null) {
            done.accept(Result.RETRY);
            return;
        }
        long askedAt = scheduler.nanoTime();
        confirm(index).whenComplete((confirmed, failure) -> {
            roundTripNanos = Math.min(scheduler.nanoTime() - askedAt, MAX_ROUND_TRIP_NANOS);
            if (failure != null || !confirmed) {
                fastest = null;
                done.accept(Result.RETRY);
                return;
            }
            appliedIndexes
                    .awaitUntil(deadlines.get(), index.index())
                    .whenComplete((applied, late) -> done.accept(late == null ? Result.CONFIRMED : Result.RETRY));
        });
    }

    /** Completes with true once a voter confirms the index, and with false if none does. */
    private CompletableFuture<Boolean> confirm(ReadIndex index) {
        List<Address> asked = toAsk();
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        if (asked.isEmpty()) {
            confirmed.complete(false);
        }
        AtomicInteger unanswered = new AtomicInteger(asked.size());
        Deadline deadline = Deadline.after(patience.plusNanos(roundTripNanos), scheduler);
        for (Address member : asked) {
            transport
                    .ask(member, PeerRequest.Kind.CONFIRM, NO_CONTENT, deadline)
                    .whenComplete((response, failure) -> {
                        if (failure == null && isConfirmed(index, response)) {
                            if (!confirmed.isDone()) {
                                fastest = member; // before those who wait begin the next round
                            }
                            confirmed.complete(true);
                        } else if (unanswered.decrementAndGet() == 0) {
                            confirmed.complete(false);
                        }
                    });
        }
        return confirmed;
    }

    private List<Address> toAsk() {
        Address known = fastest;
        long now = scheduler.nanoTime();
        if (known != null && now - racedAt < RACE_INTERVAL_NANOS) {
            return List.of(known);
        }
        racedAt = now;
        return members.otherVoters(self);
    }

    private boolean isConfirmed(ReadIndex index, PeerResponse response) {
        try {
            return response.result() == PeerResponse.Result.OK
                    && confirmations.isConfirmed(index, PeerCodec.decodeConfirmation(response.body()));
        } catch (IOException e) {
            return false;
        }
    }
}
