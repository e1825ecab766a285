package io.trivet.server.raft.write;

import io.trivet.server.raft.status.ClusterSpace;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps writes that add data out of the leader's log while a member has no space for them. They have to wait while it reclaims
 * space, and are refused during a shortage. Then small locks, and what else takes a little space, pass within a
 * {@link ShortageAllowance}. Beyond it, only those writes pass that renew or delete something, or that confirm a lock for which a
 * client has waited. Thread-safe.
 */
final class SpaceGate {
    /** The most revisions that are compacted here. More would take long, and are compacted in steps elsewhere. */
    private static final int MAX_COMPACTED = 2_000;

    /**
     * Takes the place of a retry's command, which may be large. The retry gets the original outcome by its idempotency key
     * alone. If that is gone, this command changes nothing, and its outcome is not kept.
     */
    private static final Command ONLY_REPLAY = new Command.KeepWaiting(List.of());

    private final ClusterSpace space;
    private final Store store;
    private final WriteEffects effects;

    /** Null while there is no shortage. */
    private final AtomicReference<@Nullable ShortageAllowance> current = new AtomicReference<>();

    SpaceGate(ClusterSpace space, Store store) {
        this.space = space;
        this.store = store;
        this.effects = new WriteEffects(store);
    }

    /**
     * Appends the commands that are allowed.
     *
     * @param append appends writes as one entry
     * @return the outcomes of all writes, in order; {@link Outcome.OutOfSpace} for those that were refused or
     *     {@linkplain #hasToWait have to wait}
     */
    CompletableFuture<List<Outcome>> append(
            List<Write> writes, Function<List<Write>, CompletableFuture<List<Outcome>>> append) {
        String why = space.shortage();
        if (why.isEmpty()) {
            current.setRelease(null);
            return appendWithinRoom(writes, append);
        } else if (writes.get(0).command() instanceof Command.Compact) {
            return append.apply(writes);
        }
        ShortageAllowance allowance =
                Objects.requireNonNull(current.updateAndGet(one -> one == null ? new ShortageAllowance() : one));
        long revision = store.revision();
        List<Write> passed = new ArrayList<>();
        BitSet refused = new BitSet();
        for (int i = 0; i < writes.size(); i++) {
            Write admitted = admitted(writes.get(i), allowance);
            if (admitted == null) {
                refused.set(i);
            } else {
                passed.add(admitted);
            }
        }
        CompletableFuture<List<Outcome>> applied = passed.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : append.apply(passed).thenCompose(outcomes -> compact(append).handle((done, failure) -> outcomes));
        return applied.thenApply(outcomes -> {
            List<Outcome> all = new ArrayList<>(writes.size());
            for (int i = 0, next = 0; i < writes.size(); i++) {
                Outcome outcome = refused.get(i) ? null : settled(passed.get(next), outcomes.get(next++), allowance);
                all.add(outcome == null ? new Outcome.OutOfSpace(revision, why + advice(writes.get(i))) : outcome);
            }
            return all;
        });
    }

    private CompletableFuture<List<Outcome>> appendWithinRoom(
            List<Write> writes, Function<List<Write>, CompletableFuture<List<Outcome>>> append) {
        BitSet waiting = new BitSet(0);
        for (int i = 0; i < writes.size(); i++) {
            if (!takesRoom(writes.get(i))) {
                waiting.set(i);
            }
        }
        if (waiting.isEmpty()) {
            return append.apply(writes);
        }
        Outcome wait = new Outcome.OutOfSpace(store.revision(), "");
        List<Write> passed = IntStream.range(0, writes.size())
                .filter(i -> !waiting.get(i))
                .mapToObj(writes::get)
                .toList();
        CompletableFuture<List<Outcome>> applied =
                passed.isEmpty() ? CompletableFuture.completedFuture(List.of()) : append.apply(passed);
        return applied.thenApply(outcomes -> {
            List<Outcome> all = new ArrayList<>(outcomes);
            waiting.stream().forEach(i -> all.add(i, wait));
            return all;
        });
    }

    /** Counts a write against the members' room. Returns false if it has to wait. */
    private boolean takesRoom(Write write) {
        if (!addsData(write)) {
            return true;
        }
        int bytes = write.expectedBytes();
        return space.tryTake(bytes, PendingWrite.isSmall(bytes));
    }

    /** Whether a write was kept out of the log although there is no shortage, and is to be sent again. */
    static boolean hasToWait(Outcome outcome) {
        return outcome instanceof Outcome.OutOfSpace refusal
                && refusal.shortage().isEmpty();
    }

    /** Returns what enters the log for a write; null if it is refused. */
    private @Nullable Write admitted(Write asked, ShortageAllowance allowance) {
        // To renew twice does no harm, so a renewal need not leave an outcome behind.
        Write write =
                asked.command().isRenewal() ? new Write(asked.command(), asked.token(), null, asked.lock()) : asked;
        if (!addsData(write) && allowance.tryTake(write, store.keys() + store.lockWaiters())) {
            return write;
        }
        IdempotencyKey key = write.idempotencyKey();
        boolean isRetry = key != null && store.mayHaveOutcome(key);
        if (write.command() instanceof Command.Lock lock && !effects.isHolder(lock)) {
            return isRetry && !addsData(write) ? write : null; // only its own command learns that the lock is lost
        } else if (isRetry) {
            return new Write(ONLY_REPLAY, write.token(), key, null);
        }
        return write.command() instanceof Command.Lock || (!addsData(write) && effects.changesSomething(write))
                ? write
                : null;
    }

    /** Returns the outcome of a write that has passed; null for a retry that has found no outcome to replay. */
    private static @Nullable Outcome settled(Write passed, Outcome outcome, ShortageAllowance allowance) {
        allowance.settle(passed, outcome);
        boolean isRetry = passed.idempotencyKey() != null && passed.command().equals(ONLY_REPLAY);
        return isRetry && outcome instanceof Outcome.LockQueued ? null : outcome;
    }

    /**
     * Deleted records take as much space as before until their revisions are compacted. If that is done at once, most of
     * them are still in memory, and never get into a file.
     */
    private CompletableFuture<List<Outcome>> compact(Function<List<Write>, CompletableFuture<List<Outcome>>> append) {
        long revision = store.revision();
        long past = revision - store.compactedRevision();
        return past == 0 || past > MAX_COMPACTED || !space.needsAllHistory()
                ? CompletableFuture.completedFuture(List.of())
                : append.apply(List.of(Write.ownCompaction(revision)));
    }

    /** Whether a write may add more than a little data. */
    static boolean addsData(Write write) {
        return putsData(write.command()) || isLargeLock(write.command()) || keepsRecords(write);
    }

    private static boolean isLargeLock(Command command) {
        return command instanceof Command.Lock lock
                && lock.key().length + lock.request().value().length > ShortageAllowance.SMALL_BYTES;
    }

    /** Whether the store would keep a response with records for a retry. */
    private static boolean keepsRecords(Write write) {
        return write.idempotencyKey() != null
                && write.command() instanceof Command.Transaction transaction
                && transaction.operations().anyMatch(Operation::returnsRecords);
    }

    /** Explains the refusal of a write that does not look like new data. */
    private static String advice(Write write) {
        if (putsData(write.command())) {
            return "";
        } else if (isLargeLock(write.command())) {
            return "; until then, a lock's key and value may have " + ShortageAllowance.SMALL_BYTES + " bytes together";
        } else if (keepsRecords(write)) {
            return "; until then, a transaction with an Idempotency-Key cannot return records, as its response is stored";
        }
        return "; the allowance for locks, accounts and writes that change nothing is used up";
    }

    private static boolean putsData(Command command) {
        return command instanceof Command.Put
                || command instanceof Command.GrantLease
                || (command instanceof Command.Migrate migrate
                        && (migrate.step() instanceof MigrationStep.Copy
                                || migrate.step() instanceof MigrationStep.Follow))
                || (command instanceof Command.Transaction transaction
                        && transaction.operations().anyMatch(SpaceGate::putsData));
    }

    private static boolean putsData(Operation operation) {
        return operation instanceof Operation.Put
                || operation instanceof Operation.Append
                || operation instanceof Operation.Add;
    }
}
