package io.trivet.server.raft.write;

import io.trivet.server.raft.membership.ClusterSpace;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Refuses writes that add data, before they enter the leader's log, while a member has no space for them. Other writes
 * continue. So do locks: they expire, and a client that has waited for one must repeat its request to get it.
 * Thread-safe.
 */
record SpaceGate(ClusterSpace space, Store store) {
    /** The most revisions that are compacted here. More would take long, and are compacted in steps elsewhere. */
    private static final int MAX_COMPACTED = 2_000;

    /**
     * Appends the commands that are allowed.
     *
     * @param append appends writes as one entry
     * @return the outcomes of all writes, in order; {@link Outcome.OutOfSpace} for those that were refused
     */
    CompletableFuture<List<Outcome>> append(
            List<Write> writes, Function<List<Write>, CompletableFuture<List<Outcome>>> append) {
        String why = space.shortage();
        if (why.isEmpty() || writes.get(0).command() instanceof Command.Compact) {
            return append.apply(writes);
        }
        Outcome refusal = new Outcome.OutOfSpace(store.revision(), why);
        List<Write> passed = new ArrayList<>();
        BitSet refused = new BitSet();
        for (int i = 0; i < writes.size(); i++) {
            if (isRefused(writes.get(i))) {
                refused.set(i);
            } else {
                passed.add(writes.get(i));
            }
        }
        if (passed.isEmpty()) {
            return CompletableFuture.completedFuture(Collections.nCopies(writes.size(), refusal));
        }
        return append.apply(passed)
                .thenCompose(outcomes -> compact(append).handle((done, failure) -> {
                    Iterator<Outcome> next = outcomes.iterator();
                    return IntStream.range(0, writes.size())
                            .mapToObj(i -> refused.get(i) ? refusal : next.next())
                            .toList();
                }));
    }

    /**
     * Deleted records take as much space as before until their revisions are compacted. If that is done at once, most of
     * them are still in memory, and never get into a file.
     */
    private CompletableFuture<List<Outcome>> compact(Function<List<Write>, CompletableFuture<List<Outcome>>> append) {
        long revision = store.revision();
        long past = revision - store.compactedRevision();
        return past == 0 || past > MAX_COMPACTED || !space.compactionFreesSpace()
                ? CompletableFuture.completedFuture(List.of())
                : append.apply(List.of(Write.ownCompaction(revision, store.level())));
    }

    /** A retry of a write that was already applied passes: it adds no data, and gets its original outcome. */
    private boolean isRefused(Write write) {
        IdempotencyKey key = write.idempotencyKey();
        return addsData(write.command()) && (key == null || !store.mayHaveOutcome(key));
    }

    private static boolean addsData(Command command) {
        return command instanceof Command.Put
                || command instanceof Command.GrantLease
                || (command instanceof Command.Migrate migrate
                        && (migrate.step() instanceof MigrationStep.Copy
                                || migrate.step() instanceof MigrationStep.Follow))
                || (command instanceof Command.Transaction transaction
                        && transaction.operations().anyMatch(SpaceGate::addsData));
    }

    private static boolean addsData(Operation operation) {
        return operation instanceof Operation.Put
                || operation instanceof Operation.Append
                || operation instanceof Operation.Add;
    }
}
