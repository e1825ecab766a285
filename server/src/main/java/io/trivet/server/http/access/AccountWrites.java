package io.trivet.server.http.access;

import com.google.common.collect.Comparators;
import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.TokenService;
import io.trivet.server.service.WriteService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The path of every change to users and roles. A change is computed from all accounts, and computed again if another
 * change came first. Only one of several concurrent changes can succeed, so this class runs them one at a time.
 * Thread-safe.
 */
public final class AccountWrites {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final int MAX_WAITING = 10_000;

    private final Scheduler scheduler;
    private final WriteService writes;
    private final TokenService tokens;
    private final Semaphore permits = new Semaphore(MAX_WAITING);

    /** Completes when all changes so far have finished; never fails. */
    private final AtomicReference<CompletableFuture<Void>> latest = new AtomicReference<>(DONE);

    public AccountWrites(Services services) {
        this.scheduler = services.scheduler();
        this.writes = services.writes();
        this.tokens = services.tokens();
    }

    /**
     * Makes a change.
     *
     * @param decision returns the change, or null when there is nothing to do; throws if the request is invalid
     */
    public CompletableFuture<Void> change(Request request, Function<Accounts, @Nullable AccountChange> decision) {
        Deadline deadline = Deadline.after(request.timeout(), request.queueTimeout(), scheduler)
                .latest();
        if (!permits.tryAcquire()) {
            throw FailureException.unavailable(
                    Failure.Cause.OVERLOADED, "too many changes of users and roles wait on this node");
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> before = latest.getAndSet(ended);
        CompletableFuture<Void> change = deadline.bound(before, AccountWrites::late)
                .thenComposeAsync(turn -> change(request, decision, deadline), request.executor());
        CompletableFuture.allOf(before, change)
                .whenCompleteAsync(
                        (done, failure) -> {
                            permits.release();
                            ended.complete(null);
                        },
                        task -> Threads.execute(request.executor(), task));
        return change;
    }

    private static FailureException late() {
        return FailureException.late("other changes of users and roles always came first");
    }

    private CompletableFuture<Void> change(
            Request request, Function<Accounts, @Nullable AccountChange> decision, Deadline deadline) {
        if (deadline.hasPassed()) {
            throw late();
        }
        Duration left = Duration.ofMillis(Math.max(1, deadline.remainingMillis()));
        Duration timeout = Comparators.min(request.timeout(), left);
        QueueTimeout queue = new QueueTimeout(left, request.queueTimeout().hasLeft());
        return tokens.latest(ReadOptions.linearizable(timeout, queue), request.executor())
                .thenCompose(all -> {
                    AccountChange change = decision.apply(all);
                    if (change == null) {
                        return DONE;
                    }
                    Authorization authorization = request.authorization();
                    Write write = new Write(
                            new Command.ChangeAccounts(all.revision(), change), authorization.token(), null, null);
                    authorization.require(write);
                    return writes.write(write, timeout, queue, request.executor(), WriteService.ResponseMemory.NONE)
                            .thenCompose(outcome -> isLate(outcome) ? change(request, decision, deadline) : DONE);
                });
    }

    /** Whether another change came first. */
    private static boolean isLate(Outcome outcome) {
        if (outcome instanceof Outcome.NotPossible notPossible && notPossible.reason() == Reason.ACCOUNTS_CHANGED) {
            return true;
        }
        ErrorResponses.requirePossible(outcome);
        return false;
    }
}
