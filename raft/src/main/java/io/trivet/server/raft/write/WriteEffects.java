package io.trivet.server.raft.write;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Predicts what a write would do, from the entries that are applied so far. It reads the store, though no long value that the
 * write does not compare. Thread-safe.
 */
record WriteEffects(Store store) {

    /** Whether a request for a lock has been granted it, or was handed it in the queue. */
    boolean isHolder(Command.Lock lock) {
        KeyRecord record = first(KeyRange.ofKey(lock.key()));
        KeyRecord.Holder holder = record == null ? null : record.holder();
        return holder != null
                && !holder.hasReleased()
                && Arrays.equals(holder.ticket(), lock.request().ticket());
    }

    /** Whether a write that puts nothing would delete or renew anything. Nested comparisons are not evaluated. */
    boolean changesSomething(Write write) {
        Command command = write.command();
        if (!isHeld(write.lock())) {
            return false;
        } else if (command instanceof Command.Delete delete) {
            KeyRecord record = first(KeyRange.ofKey(delete.key()));
            return record != null && delete.condition().holds(record.modRevision());
        } else if (command instanceof Command.Transaction transaction) {
            boolean holds =
                    read(transaction.compare(), List.of()) instanceof Outcome.Transacted done && done.succeeded();
            return (holds ? transaction.then() : transaction.otherwise())
                    .stream().flatMap(Operation::steps).anyMatch(step -> step.isWrite() && first(step.range()) != null);
        } else if (command instanceof Command.RenewLock renew) {
            return isHeld(new HeldLock(renew.key(), renew.fencingToken()));
        } else if (command instanceof Command.RenewLease renew) {
            return hasLease(renew.lease());
        }
        return command instanceof Command.RevokeLease revoke && hasLease(revoke.lease());
    }

    private boolean hasLease(long id) {
        return store.view(view -> view.lease(id) != null);
    }

    private boolean isHeld(@Nullable HeldLock lock) {
        KeyRecord record = lock == null ? null : first(KeyRange.ofKey(lock.key()));
        boolean isReleased =
                record != null && record.holder() != null && record.holder().hasReleased();
        return lock == null || (record != null && record.createRevision() == lock.fencingToken() && !isReleased);
    }

    /** The first record of a range, without its value; null if there is none. */
    private @Nullable KeyRecord first(KeyRange range) {
        Outcome listed = read(List.of(), List.of(new Operation.ListRange(range, 1, false, false)));
        List<OperationResult.Item> items = ((OperationResult.Listed)
                        ((Outcome.Transacted) listed).results().get(0))
                .items();
        return items.isEmpty() ? null : items.get(0).record();
    }

    private Outcome read(List<Comparison> compare, List<Operation> then) {
        return store.view(view -> view.read(new Command.Transaction(compare, then, List.of())));
    }
}
