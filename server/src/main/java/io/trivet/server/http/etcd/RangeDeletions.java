package io.trivet.server.http.etcd;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

/**
 * Lets etcd's transactions delete ranges of any size. One that was rejected for its size has changed nothing, and is
 * proposed again as a {@linkplain Command.Transaction#historyBytes large} one. So only those need the newest level, the
 * longest timeout and a check of the disks, and only they send live watches to the store.
 *
 * <p>A node proposes one large transaction at a time. More would fill its window of writes in flight, and its clients' leases
 * would expire while their renewals wait behind them. Thread-safe.
 */
final class RangeDeletions {
    private static final String IN_PARTS = "delete a part at a time, as trivet delete --prefix --limit does";

    private final BiFunction<Request, Command, CompletableFuture<Outcome>> writes;
    private final Scheduler scheduler;

    /** Completes when the newest large transaction has ended. */
    private final AtomicReference<CompletableFuture<Void>> last =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    RangeDeletions(BiFunction<Request, Command, CompletableFuture<Outcome>> writes, Scheduler scheduler) {
        this.writes = writes;
        this.scheduler = scheduler;
    }

    /** Completes with the final outcome of a transaction, given that of its first attempt. */
    CompletableFuture<Outcome> finish(Request request, Command.Transaction transaction, Outcome first) {
        if (!isRejected(first, Reason.TOO_LARGE)
                || transaction.operations().noneMatch(Operation.DeleteRange.class::isInstance)) {
            return CompletableFuture.completedFuture(explained(transaction, first));
        }
        // The leader replaces the limit by the space that the members have.
        return proposeInTurn(request.withTimeout(request.limits().maxTimeout()), transaction.large(Long.MAX_VALUE))
                .exceptionally(failure -> {
                    throw explained(failure);
                })
                .thenApply(outcome -> explained(transaction, outcome));
    }

    /** Proposes a large transaction once the earlier ones have ended, unless they took its whole timeout. */
    private CompletableFuture<Outcome> proposeInTurn(Request request, Command large) {
        Deadline deadline = Deadline.after(request.timeout(), scheduler);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return last.getAndSet(ended)
                .thenComposeAsync(
                        turn -> deadline.hasPassed()
                                ? CompletableFuture.<Outcome>failedFuture(FailureException.unavailable(
                                        Failure.Cause.OVERLOADED, "this node deletes too many large ranges"))
                                : writes.apply(request, large),
                        task -> Threads.execute(request.executor(), task))
                .whenComplete((outcome, failure) -> ended.complete(null));
    }

    private static boolean isRejected(Outcome outcome, Reason reason) {
        return outcome instanceof Outcome.NotPossible rejected && rejected.reason() == reason;
    }

    private static Outcome explained(Command.Transaction transaction, Outcome outcome) {
        if (isRejected(outcome, Reason.ANSWER_TOO_LARGE)
                && transaction
                        .operations()
                        .anyMatch(step -> step instanceof Operation.DeleteRange && step.returnsRecords())) {
            throw refusal(
                    Code.INVALID_ARGUMENT,
                    "the response would have more than 16 MiB; delete without prev_kv, and read the records at the"
                            + " revision before");
        }
        return outcome;
    }

    /** etcd's own errors would not say what to do. */
    private static RuntimeException explained(Throwable failure) {
        if (Failure.causeOf(failure) == Failure.Cause.OUT_OF_SPACE) {
            String why = Threads.unwrap(failure).getMessage();
            return refusal(Code.RESOURCE_EXHAUSTED, why + ", and a member's disk is too full for that; " + IN_PARTS);
        }
        return new CompletionException(Threads.unwrap(failure));
    }

    private static RuntimeException refusal(Code code, String why) {
        return new GrpcStatus(code, "etcdserver: nothing was deleted: " + why).exception();
    }
}
