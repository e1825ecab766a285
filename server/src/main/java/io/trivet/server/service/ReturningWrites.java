package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Admits the writes whose results have records. Such a write cannot be refused once it is applied, so its response needs room before it is proposed.
 * A few at a time go ahead unexamined. Any other first reads what it would return: a small one then goes ahead too, and a large one waits until it
 * is among the few, and there is room. All failures here mean that the write was not proposed. Thread-safe; no method blocks.
 */
final class ReturningWrites {
    private static final long SMALL_BYTES = 16 << 10;

    /** With less room than this for responses, every write is examined. */
    private static final long AMPLE_BYTES = 8 << 20;

    /** What a result is expected to have at most: a record of the largest default size. */
    private static final long RESULT_BYTES = 2 << 20;

    private static final Duration RETRY = Duration.ofMillis(20);

    private final Scheduler scheduler;

    /** How many writes may be under way whose results are unknown or large. */
    private final long maxTurns;

    private final Function<Command.Transaction, Outcome> store;
    private final Executor workers;

    /** Completes large results. While an I/O thread encoded one after the other, it would read no request. */
    private final Executor large;

    private final LongPredicate hasRoom;
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int turns;

    /**
     * @param store does a transaction that only reads, on a worker
     * @param bytes the memory for results
     * @param hasRoom whether a response of so many bytes would get memory now
     */
    ReturningWrites(
            Scheduler scheduler,
            Function<Command.Transaction, Outcome> store,
            Executor workers,
            long bytes,
            LongPredicate hasRoom) {
        this.scheduler = scheduler;
        this.maxTurns = Math.max(2, Math.min(32, bytes / RESULT_BYTES));
        this.store = store;
        this.workers = workers;
        this.large = scheduler.pool("trivet-large-results", 2);
        this.hasRoom = hasRoom;
    }

    /** A request for a lock returns the holder's record, unless it waits. */
    static boolean returnsRecords(Command command) {
        return (command instanceof Command.Lock lock && !lock.waits())
                || (command instanceof Command.Transaction transaction
                        && transaction.operations().anyMatch(Operation::returnsRecords));
    }

    /** @param propose is called at most once, and its future completes when the result becomes a response */
    CompletableFuture<Outcome> admit(
            Command write, Deadline deadline, Executor thread, Supplier<CompletableFuture<Outcome>> propose) {
        if (hasRoom.test(AMPLE_BYTES) && tryTakeTurn()) {
            return inTurn(propose);
        }
        return deadline.bound(CompletableFuture.supplyAsync(() -> leastBytes(write), workers), ReturningWrites::late)
                .thenComposeAsync(
                        bytes -> bytes == 0 ? propose.get() : whenThereIsRoom(bytes, deadline, thread, propose),
                        thread);
    }

    /** How many bytes the records of the result would have now, at least; 0 if they are few. */
    private long leastBytes(Command write) {
        try {
            Outcome outcome = ReadBudget.within(SMALL_BYTES, () -> store.apply(reads(write)));
            return outcome instanceof Outcome.Transacted ? 0 : SMALL_BYTES;
        } catch (ReadBudget.ExceededException large) {
            return large.bytes();
        }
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
        return new Command.Transaction(List.of(), reads, List.of(), write.answer());
    }

    private static Operation asRead(Operation operation) {
        if (operation instanceof Operation.Put put) {
            return new Operation.Get(put.key());
        } else if (operation instanceof Operation.Delete delete) {
            return new Operation.Get(delete.key());
        } else if (operation instanceof Operation.DeleteRange delete) {
            return new Operation.Select(delete.range(), 0, RangeFilter.ALL);
        }
        return operation;
    }

    private CompletableFuture<Outcome> whenThereIsRoom(
            long bytes, Deadline deadline, Executor thread, Supplier<CompletableFuture<Outcome>> propose) {
        // A write that is proposed just before its deadline would have an unknown outcome.
        Deadline latest = Deadline.after(Duration.ofMillis(deadline.remainingMillis() * 3 / 4), scheduler);
        CompletableFuture<Void> turn = awaitTurn();
        var timeout = latest.then(() -> turn.completeExceptionally(late()));
        return turn.thenComposeAsync(
                ours -> {
                    timeout.cancel();
                    return inTurn(() -> proposeWithRoom(bytes, latest, thread, propose));
                },
                task -> Threads.execute(thread, task));
    }

    private CompletableFuture<Outcome> proposeWithRoom(
            long bytes, Deadline deadline, Executor thread, Supplier<CompletableFuture<Outcome>> propose) {
        if (deadline.hasPassed()) {
            throw FailureException.unavailable(Cause.OVERLOADED, FailureException.UNREAD_RESPONSES);
        } else if (hasRoom.test(bytes * turns())) {
            return bytes > LargeReads.SMALL_BYTES
                    ? propose.get().thenApplyAsync(Function.identity(), large)
                    : propose.get();
        }
        CompletableFuture<Void> pause = new CompletableFuture<>();
        Deadline.after(RETRY, scheduler).then(() -> Threads.execute(thread, () -> pause.complete(null)));
        return pause.thenCompose(over -> proposeWithRoom(bytes, deadline, thread, propose));
    }

    private CompletableFuture<Outcome> inTurn(Supplier<CompletableFuture<Outcome>> propose) {
        return CompletableFuture.completedFuture(propose)
                .thenCompose(Supplier::get)
                .whenComplete((outcome, failure) -> passTurn());
    }

    /** The results of the other turns do not count as responses yet. */
    private synchronized int turns() {
        return turns;
    }

    private synchronized boolean tryTakeTurn() {
        if (turns >= maxTurns) {
            return false;
        }
        turns++;
        return true;
    }

    private synchronized CompletableFuture<Void> awaitTurn() {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        if (tryTakeTurn()) {
            turn.complete(null);
        } else {
            waiting.add(turn);
        }
        return turn;
    }

    private void passTurn() {
        CompletableFuture<Void> next;
        do {
            synchronized (this) {
                next = waiting.poll();
                if (next == null) {
                    turns--;
                    return;
                }
            }
        } while (!next.complete(null)); // its time is over
    }

    private static FailureException late() {
        return FailureException.unavailable(
                Cause.OVERLOADED, "too many writes that return records are under way on this node");
    }
}
