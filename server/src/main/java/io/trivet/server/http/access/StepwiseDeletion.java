package io.trivet.server.http.access;

import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ReadOptions;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Comparison.Field;
import io.trivet.statemachine.command.Comparison.Relation;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a range that is too large for one revision in steps, between which other writes get their turn. It runs to
 * completion even if its client disconnects or the leader changes. It stops only if this node does, or if the client
 * loses its permission.
 *
 * <p>Records that are written after it began stay, as they do after a deletion at one revision. A step lists the next
 * keys, and deletes each run of old records if the run still has no newer one. The steps run one after the other on the
 * request's thread.
 */
public final class StepwiseDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(StepwiseDeletion.class);

    /** The maximum number of records per step, so that other writes hardly notice it. */
    private static final int MAX_RECORDS = 5_000;

    private static final int MAX_KEY_BYTES = 1 << 20;

    /** Each run has four keys in the log entry. */
    private static final int MAX_RUNS = 100;

    /**
     * The divisor for the size of a step after a failure. Other writes wait for each step that fails, so it must take
     * few attempts to reach one that is short enough.
     */
    private static final int SHRINK = 10;

    private static final Duration RETRY = Duration.ofMillis(200);

    private final Services services;
    private final StreamAccess access;
    private final Request request;
    private final KeyRange range;
    private final long begunAt;
    private final CompletableFuture<Outcome.RecordsDeleted> result = new CompletableFuture<>();

    private long revision;
    private long deleted;

    /**
     * @param request supplies the timeout of each step
     * @param begunAt the revision whose records are deleted
     */
    public StepwiseDeletion(Services services, Request request, KeyRange range, long begunAt) {
        this.services = services;
        this.access = new StreamAccess(services);
        this.request = request;
        this.range = range;
        this.begunAt = begunAt;
        this.revision = begunAt;
    }

    public static boolean isTooLarge(Outcome outcome) {
        return outcome instanceof Outcome.NotPossible notPossible && notPossible.reason() == Outcome.Reason.TOO_LARGE;
    }

    /** Completes with the last revision and the number of deleted records. Called once. */
    public CompletableFuture<Outcome.RecordsDeleted> run() {
        step(range, MAX_RECORDS);
        return result;
    }

    /** @param rest what is left of the range; null for nothing */
    private void step(@Nullable KeyRange rest, int records) {
        if (rest == null) {
            result.complete(new Outcome.RecordsDeleted(revision, deleted));
            return;
        }
        ListRequest keys = new ListRequest(
                rest, 0, false, ListRequest.Detail.WITHOUT_VALUE, ListRequest.Folding.NONE, records, MAX_KEY_BYTES);
        ReadOptions newest = request.readOptions(ReadOptions.Consistency.LINEARIZABLE, 0);
        withRetries(() -> services.lists().list(keys, newest, request.executor()))
                .thenCompose(list -> delete(rest, list.page(), Math.min(MAX_RECORDS, 2 * records)))
                .exceptionally(this::fail);
    }

    /** @param more how many records the next step takes if this one succeeds */
    private CompletableFuture<Void> delete(KeyRange rest, ListResult.Page page, int more) {
        List<KeyRange> runs = runs(page);
        if (runs.isEmpty()) {
            step(page.rest(), more);
            return CompletableFuture.completedFuture(null);
        }
        KeyRange remaining = runs.size() < MAX_RUNS
                ? page.rest()
                : rest.from(runs.get(MAX_RUNS - 1).start());
        int fewer = Math.max(1, page.entries().size() / SHRINK);
        return write(runs).thenAccept(outcome -> {
            if (isTooLarge(outcome) && page.entries().size() > 1) {
                step(rest, fewer);
            } else if (count((Outcome.Transacted) ErrorResponses.requirePossible(outcome))) {
                step(remaining, more);
            } else {
                step(rest.from(runs.get(0).start()), fewer);
            }
        });
    }

    /** The first ranges in which a page has only old records. */
    private List<KeyRange> runs(ListResult.Page page) {
        List<KeyRange> runs = new ArrayList<>();
        boolean isInRun = false;
        for (ListResult.Entry entry : page.entries()) {
            ListResult.Item item = (ListResult.Item) entry;
            boolean isOld = item.record().modRevision() <= begunAt;
            if (isOld && isInRun) {
                runs.set(runs.size() - 1, runs.get(runs.size() - 1).upTo(item.key()));
            } else if (isOld) {
                runs.add(KeyRange.ofKey(item.key()));
            }
            isInRun = isOld;
        }
        return runs.subList(0, Math.min(MAX_RUNS, runs.size()));
    }

    /** Writes a step. Its idempotency key allows a retry after an unknown outcome, and keeps the count right. */
    private CompletableFuture<Outcome> write(List<KeyRange> runs) {
        Command step = new Command.Transaction(
                List.of(), runs.stream().map(this::deleteIfOld).toList(), List.of());
        byte[] name = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
        IdempotencyKey once = new IdempotencyKey(name, name);
        return withRetries(() -> access.decide(request, now -> {
            Authorization authorization = now.authorization();
            authorization.require(Access.WRITE_ONLY, range); // the client learns nothing of the comparisons
            return services.keys()
                    .write(
                            new Write(step, authorization.token(), once, null),
                            now.timeout(),
                            now.queueTimeout(),
                            now.executor(),
                            now::reserveResponse)
                    .thenApply(outcome -> outcome instanceof Outcome.Replayed replayed ? replayed.before() : outcome)
                    .thenApply(outcome -> isTooLarge(outcome) ? outcome : ErrorResponses.requirePossible(outcome));
        }));
    }

    private Operation deleteIfOld(KeyRange run) {
        Comparison isOld = new Comparison.NumberIs(run, Field.MOD_REVISION, Relation.LESS_OR_EQUAL, begunAt);
        return new Operation.Nested(
                new Command.Transaction(List.of(isOld), List.of(new Operation.DeleteRange(run, 0)), List.of()));
    }

    /** Counts what a step has deleted. Returns whether it deleted all of its runs. */
    private boolean count(Outcome.Transacted step) {
        boolean isWhole = true;
        for (OperationResult one : step.results()) {
            OperationResult.Nested run = (OperationResult.Nested) one;
            isWhole &= run.succeeded();
            deleted +=
                    run.succeeded() ? ((OperationResult.Deleted) run.results().get(0)).count() : 0;
        }
        revision = step.revision();
        return isWhole;
    }

    /** Retries a call for as long as its failure is transient. Completes on the request's thread. */
    private <T> CompletableFuture<T> withRetries(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> future = new CompletableFuture<>();
        attempt(call, future);
        return future;
    }

    private <T> void attempt(Supplier<CompletableFuture<T>> call, CompletableFuture<T> future) {
        call.get()
                .whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                future.complete(value);
                            } else if (isTransient(failure)) {
                                long later = services.scheduler().nanoTime() + RETRY.toNanos();
                                services.scheduler().at(later, () -> onThread(() -> attempt(call, future)));
                            } else {
                                future.completeExceptionally(failure);
                            }
                        },
                        this::onThread);
    }

    private void onThread(Runnable task) {
        Threads.execute(request.executor(), task);
    }

    private static boolean isTransient(Throwable failure) {
        return FailureException.isForLackOfLeader(failure)
                || Failure.of(failure) instanceof Failure.Unknown
                || Failure.causeOf(failure) == Failure.Cause.OVERLOADED;
    }

    /**
     * Fails with an unknown outcome, as some records may be deleted whatever the failure says. The client may have
     * disconnected, so the failure is logged too.
     */
    private @Nullable Void fail(Throwable failure) {
        String detail = "the deletion of a range has stopped after " + deleted + " records: "
                + Threads.unwrap(failure).getMessage();
        LOG.warn("{}", detail);
        result.completeExceptionally(FailureException.unknown(detail));
        return null;
    }
}
