package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Admits the writes that return records. Such a write cannot be refused once it is applied, so memory for its response
 * is reserved before it is proposed. The size is measured by a linearizable read of the same records. On a follower that
 * takes a round trip, so writes skip it while the largest results that they could have would fit into memory. All
 * failures here mean that the write was not proposed. Thread-safe; no method blocks.
 */
final class ReturningWrites {
    /** Results that were not measured cross the connection to the leader without a limit, and must not overfill it. */
    private static final long MAX_UNMEASURED_BYTES = 64 << 20;

    private final StoreAccess access;
    private final Pool responses;
    private final int maxRecordBytes;

    /** In KiB: the largest possible results of the writes in flight that were not measured. */
    private final Semaphore unmeasured;

    /** Completes large results. An I/O thread would read no requests while it encoded one after another. */
    private final Executor largeResults;

    ReturningWrites(StoreAccess access, int maxRecordBytes) {
        this.access = access;
        this.responses = access.memory().responses();
        this.maxRecordBytes = maxRecordBytes;
        this.unmeasured =
                new Semaphore(kibibytes(Math.min(responses.limit(), MAX_UNMEASURED_BYTES) + FlowLimits.RESULT_BYTES));
        this.largeResults = access.scheduler.pool("trivet-large-results", 2);
    }

    /** A request for a lock returns the holder's record, unless it waits. */
    static boolean returnsRecords(Command command) {
        return (command instanceof Command.Lock lock && !lock.waits())
                || (command instanceof Command.Transaction transaction
                        && transaction.operations().anyMatch(Operation::returnsRecords));
    }

    @FunctionalInterface
    interface Proposer {
        /** @param outcomeBytes the length of the records, as far as it is known */
        CompletableFuture<Outcome> propose(long outcomeBytes, Deadline deadline);
    }

    /**
     * @param deadlines starts the write's timeout: now, and again after a reservation
     * @param proposal is called at most once
     */
    CompletableFuture<Outcome> admit(
            Command write,
            Supplier<Deadline> deadlines,
            Executor thread,
            WriteService.ResponseMemory memory,
            Proposer proposal) {
        Deadline deadline = deadlines.get();
        int largest = kibibytes(largestResult(write));
        Proposer proposer = (bytes, until) -> withResultCounted(proposal.propose(bytes, until), bytes, memory);
        if (!responses.hasWaiting() && responses.used() <= responses.limit() / 2 && unmeasured.tryAcquire(largest)) {
            return CompletableFuture.completedFuture(0L)
                    .thenCompose(bytes -> proposer.propose(bytes, deadline))
                    .whenComplete((outcome, failure) -> unmeasured.release(largest));
        }
        return measure(write, deadline, thread)
                .thenComposeAsync(
                        bytes -> bytes <= FlowLimits.REQUEST_BYTES
                                ? proposer.propose(bytes, deadline.postponedTo(access.scheduler.nanoTime()))
                                : whenReserved(bytes, memory, () -> proposer.propose(bytes, deadlines.get())),
                        task -> Threads.execute(thread, task));
    }

    /** The memory of a result whose records are as long as allowed, with a copy of each, up to the limit of a response. */
    private long largestResult(Command write) {
        Command.Transaction reads = reads(write);
        double records =
                reads.then().stream().mapToDouble(ReturningWrites::mostRecords).sum();
        return Math.min(reads.responseFormat().maxBytes(), (long) (2 * records * maxRecordBytes));
    }

    private static double mostRecords(Operation read) {
        long limit = switch (read) {
            case Operation.ListRange list -> list.limit();
            case Operation.Select select -> select.filter().limit();
            default -> 1;
        };
        return limit == 0 ? Double.POSITIVE_INFINITY : limit;
    }

    private static int kibibytes(long bytes) {
        return Math.toIntExact(Math.ceilDiv(bytes, 1 << 10));
    }

    private CompletableFuture<Long> measure(Command write, Deadline deadline, Executor thread) {
        Deadline latest = deadline.latest();
        CompletableFuture<Long> measured = whenCurrent(deadline, thread)
                .thenComposeAsync(
                        current -> access.large.run(
                                FlowLimits.READ_BYTES,
                                latest,
                                () -> access.view(view -> view.responseBytes(reads(write)))),
                        access.workers)
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(deadline.hasPassed() ? late() : failure));
        return latest.bound(measured, ReturningWrites::late);
    }

    /**
     * Waits until a follower's store is current, as it may lack the records. Without a leader the store is read as it
     * is, so that the write can wait for the next leader.
     */
    private CompletableFuture<Void> whenCurrent(Deadline deadline, Executor thread) {
        return access.log.isLeader()
                ? CompletableFuture.completedFuture(null)
                : access.log
                        .readBarrier(deadline, thread)
                        .exceptionallyCompose(failure -> deadline.hasPassed()
                                ? CompletableFuture.failedFuture(failure)
                                : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Outcome> whenReserved(
            long bytes, WriteService.ResponseMemory memory, Supplier<CompletableFuture<Outcome>> propose) {
        return memory.reserve().apply(bytes).thenCompose(isReserved -> {
            if (!isReserved) {
                throw FailureException.unavailable(Cause.OVERLOADED, FailureException.UNREAD_RESPONSES);
            }
            return propose.get();
        });
    }

    /**
     * Hands a large result to {@link #largeResults}, and counts it while it waits there. The result itself decides, as
     * the records may not have been measured, or have grown since. A failure bypasses the executor.
     */
    private CompletableFuture<Outcome> withResultCounted(
            CompletableFuture<Outcome> proposed, long measured, WriteService.ResponseMemory memory) {
        return proposed.thenApplyAsync(Function.identity(), completion -> {
            long bytes = Math.max(measured, ResultSize.of(proposed.resultNow()));
            if (bytes <= FlowLimits.READ_BYTES) {
                completion.run();
                return;
            } else if (bytes > measured) {
                memory.count().accept(bytes);
            }
            largeResults.execute(completion);
        });
    }

    private static Command.Transaction reads(Command command) {
        if (command instanceof Command.Lock lock) {
            return new Command.Transaction(List.of(), List.of(new Operation.Get(lock.key())), List.of());
        }
        Command.Transaction write = (Command.Transaction) command;
        List<Operation> reads = write.operations()
                .filter(operation -> operation.returnsRecords() && !(operation instanceof Operation.Nested))
                .map(ReturningWrites::asRead)
                .toList();
        return new Command.Transaction(List.of(), reads, List.of(), write.responseFormat(), 0);
    }

    private static Operation asRead(Operation operation) {
        return switch (operation) {
            case Operation.Put put -> new Operation.Get(put.key());
            case Operation.Delete delete -> new Operation.Get(delete.key());
            case Operation.DeleteRange delete -> new Operation.Select(delete.range(), 0, RangeFilter.ALL);
            default -> operation;
        };
    }

    private static FailureException late() {
        return FailureException.unavailable(
                Cause.OVERLOADED, "this node lags, or has too many writes that return records");
    }
}
