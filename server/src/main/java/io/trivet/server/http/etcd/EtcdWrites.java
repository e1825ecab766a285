package io.trivet.server.http.etcd;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The writes of etcd's API, which has neither idempotency keys nor locks that guard a write. Thread-safe. */
final class EtcdWrites {
    private final ClientWrites writes;
    private final RangeDeletions deletions;

    EtcdWrites(ClientWrites writes, Scheduler scheduler) {
        this.writes = writes;
        this.deletions = new RangeDeletions(this::inTurn, scheduler);
    }

    /** Applies a command. The future fails if the command was not possible. */
    CompletableFuture<Outcome> write(Request request, Command command) {
        request.setSubjects(() -> subjects(command));
        return inTurn(request, command).thenApply(ErrorResponses::requirePossible);
    }

    /**
     * Runs a transaction, which need not change anything.
     *
     * @param consistency applies if it only reads
     */
    CompletableFuture<Outcome.Transacted> transact(
            Request request, Command.Transaction transaction, Consistency consistency) {
        return outcome(request, transaction, consistency)
                .thenApply(result -> (Outcome.Transacted) ErrorResponses.requirePossible(result));
    }

    private CompletableFuture<Outcome> outcome(
            Request request, Command.Transaction transaction, Consistency consistency) {
        request.setSubjects(() -> subjects(transaction));
        if (!transaction.isWrite()) {
            return writes.transact(request, transaction.inProtobuf(), consistency);
        }
        Command.Transaction whole = transaction.inProtobuf();
        Command.Transaction withoutElse = whole.withoutElse();
        boolean readsOtherwise = whole.otherwise().stream().noneMatch(Operation::isWrite);
        CompletableFuture<Outcome> first =
                readsOtherwise && !whole.sharesEntry() && withoutElse.isWrite() && withoutElse.sharesEntry()
                        ? writeWithoutElseFirst(request, whole, withoutElse)
                        : inTurn(request, whole);
        return first.thenCompose(outcome -> deletions.finish(request, whole, outcome));
    }

    /**
     * Tries a transaction without its else branch first. Kubernetes updates a record if it has not changed, and reads
     * it otherwise. A transaction that reads needs its own log entry, so the read is left out at first. If the
     * comparisons do not hold, nothing was changed, and the whole transaction follows.
     */
    private CompletableFuture<Outcome> writeWithoutElseFirst(
            Request request, Command.Transaction whole, Command.Transaction withoutElse) {
        request.authorization().require(new Write(whole));
        return inTurn(request, withoutElse)
                .thenCompose(outcome -> outcome instanceof Outcome.Transacted done && !done.succeeded()
                        ? inTurn(request, whole)
                        : CompletableFuture.completedFuture(outcome));
    }

    /**
     * Proposes a write after the tasks that are already queued on its connection's thread. One of them may start a
     * watch that the client requested just before, and that must report this write.
     */
    private CompletableFuture<Outcome> inTurn(Request request, Command command) {
        return CompletableFuture.completedFuture(command)
                .thenComposeAsync(
                        now -> writes.write(request, now, null, null),
                        task -> Threads.execute(request.executor(), task));
    }

    /** Requires that the caller may read all keys of a lease. */
    CompletableFuture<Void> requireReadOfLease(Request request, long lease) {
        return writes.requireReadOfLease(request, lease);
    }

    /** The subjects of a command, for the audit log. */
    private static List<AuditSubject> subjects(Command command) {
        return switch (command) {
            case Command.Put put -> List.of(AuditSubject.ofKey(put.key()));
            case Command.Delete delete -> List.of(AuditSubject.ofKey(delete.key()));
            case Command.Transaction transaction ->
                AuditSubject.of(transaction, transaction.operations().toList());
            default -> List.of(AuditSubject.none());
        };
    }
}
