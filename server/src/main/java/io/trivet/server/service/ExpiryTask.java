package io.trivet.server.service;

import io.micrometer.core.instrument.Counter;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.accounts.WallDeadline;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Command.StoreWallDeadlines.TokenDeadline;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.expiry.ExpiryRows.Due;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires records and leases. Only the leader looks for them. It proposes them in batches, so that other writes do not
 * wait long; whatever is renewed meanwhile stays. While anything has a TTL, the leader also writes the time into the
 * log: at once when it becomes leader, as that renews all leases and locks, and then every second, so that the next
 * leader continues from there.
 */
public final class ExpiryTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryTask.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final long MAX_SILENCE_MILLIS = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_AT_ONCE = 2_000;

    private final Scheduler scheduler;
    private final ReplicatedLog log;
    private final Store store;
    private final Counter expired;
    private final TimerThread timer;

    /** Whether this node was the leader at the last check, and has written its time into the log. */
    private boolean hasBegun;

    private record Found(long index, Due due) {}

    private @Nullable Found found;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    public ExpiryTask(Scheduler scheduler, ReplicatedLog log, Store store, Metrics metrics) {
        this.scheduler = scheduler;
        this.log = log;
        this.store = store;
        this.timer = scheduler.timer("trivet-expiry");
        this.expired = metrics.counter(
                "trivet.expired.records", "Records that this node, as the leader, had deleted as their time was over");
    }

    public void start() {
        timer.every(INTERVAL, this::expire);
    }

    /** Expires what is due, in batches, if this node leads. Completes after the last batch, even if that failed. */
    CompletableFuture<Void> expire() {
        if (!log.isLeader()) {
            hasBegun = false;
            // The last write may have been forwarded to another leader, and may still be pending when this node leads
            // again.
            running = CompletableFuture.completedFuture(null);
        } else if (running.isDone()) {
            running = CompletableFuture.completedFuture(null)
                    .thenCompose(begin -> expireNext())
                    .exceptionally(failure -> {
                        LOG.debug("expiry is put off: {}", failure.getMessage());
                        return null;
                    });
        }
        return running;
    }

    private CompletableFuture<Void> expireNext() {
        Command next = log.isLeader() ? next() : null;
        if (next == null) {
            hasBegun = log.isLeader();
            return CompletableFuture.completedFuture(null);
        }
        return log.propose(new Write(next), Deadline.after(TIMEOUT, scheduler), Runnable::run)
                .thenComposeAsync(
                        outcome -> {
                            hasBegun = true;
                            if (outcome instanceof Outcome.RecordsDeleted deleted) {
                                expired.increment((double) deleted.records());
                            }
                            return expireNext(); // there may be more
                        },
                        timer);
    }

    /**
     * Returns the next command, or null when there is nothing to expire and no time to write. It expires only what is
     * due by the time in the log. Otherwise a leader without a quorum, through which no client can renew anything,
     * could expire records and leases when it regains the quorum.
     */
    private @Nullable Command next() {
        Due due = due();
        long now = log.clusterMillis();
        boolean isSilent = due.next() < Long.MAX_VALUE && (!hasBegun || now - due.time() >= MAX_SILENCE_MILLIS);
        boolean isDue = !due.isEmpty() || now > due.next() || store.hasOverdueOutcomes(now);
        return isDue || isSilent ? new Command.Expire(due.keys(), due.leases()) : wallDeadlines();
    }

    /** Returns the command that stores this node's estimates for tokens of older releases; null if none is left. */
    private @Nullable Command wallDeadlines() {
        List<TokenDeadline> estimates = new ArrayList<>();
        for (Token token : store.tokens().values()) {
            WallDeadline deadline = token.wallDeadline();
            if (deadline != null && !deadline.isStored()) {
                estimates.add(new TokenDeadline(token.id(), deadline.millis()));
            }
        }
        return estimates.isEmpty() ? null : new Command.StoreWallDeadlines(estimates);
    }

    /**
     * Returns what is due. The result is cached until the next log entry, so an idle leader does not read its store.
     */
    private Due due() {
        long index = store.appliedIndex();
        Found last = found;
        if (last == null || last.index() != index) {
            last = new Found(index, store.view(view -> view.findDue(MAX_AT_ONCE)));
            found = last;
        }
        return last.due();
    }

    @Override
    public void close() {
        timer.close();
    }
}
