package io.trivet.server.http.etcd;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.access.StepwiseDeletion;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Deletes the records of ranges: at one revision, or in steps where they are too many for that. Thread-safe. */
final class RangeDeletions {
    /**
     * The limit of concurrent stepwise deletions. Each holds the keys of a step in memory, and continues after its
     * client has disconnected.
     */
    private static final int MAX_IN_STEPS = 16;

    private final Services services;
    private final EtcdWrites writes;
    private final Semaphore inSteps = new Semaphore(MAX_IN_STEPS);

    RangeDeletions(Services services, EtcdWrites writes) {
        this.services = services;
        this.writes = writes;
    }

    /**
     * Completes with the last revision and the number of deleted records. The request's timeout limits the wait for the
     * first outcome, and the maximum timeout limits the wait for the steps. Neither stops the deletion.
     */
    CompletableFuture<Outcome.RecordsDeleted> delete(Request request, KeyRange range) {
        Request withMaxTimeout = request.withTimeout(request.limits().maxTimeout());
        Operation all = new Operation.DeleteRange(range, 0);
        CompletableFuture<Outcome> first =
                writes.outcome(withMaxTimeout, new Command.Transaction(List.of(), List.of(all), List.of()));
        CompletableFuture<Outcome.RecordsDeleted> whole =
                first.thenCompose(outcome -> StepwiseDeletion.isTooLarge(outcome)
                        ? inSteps(withMaxTimeout, range, outcome.revision())
                        : CompletableFuture.completedFuture(atOnce(outcome)));
        return inTime(request, first).thenCompose(begun -> inTime(withMaxTimeout, whole));
    }

    private static Outcome.RecordsDeleted atOnce(Outcome outcome) {
        Outcome.Transacted done = (Outcome.Transacted) ErrorResponses.requirePossible(outcome);
        return new Outcome.RecordsDeleted(
                done.revision(), ((OperationResult.Deleted) done.results().get(0)).count());
    }

    private CompletableFuture<Outcome.RecordsDeleted> inSteps(Request request, KeyRange range, long revision) {
        if (!inSteps.tryAcquire()) {
            throw FailureException.unavailable(Failure.Cause.OVERLOADED, "this node deletes too many large ranges");
        }
        return new StepwiseDeletion(services, request, range, revision)
                .run()
                .whenComplete((done, failure) -> inSteps.release());
    }

    private <T> CompletableFuture<T> inTime(Request request, CompletableFuture<T> deletion) {
        return Deadline.after(request.timeout(), services.scheduler())
                .bound(deletion, () -> FailureException.unknown("the deletion goes on"));
    }
}
