package io.trivet.server.raft.level;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Refuses writes that need a higher {@link Level} than the cluster has, as not every member could read them. Stateless; nothing blocks.
 *
 * @param readBarrier completes when the store has all that was committed before the call
 */
public record LevelGate(Store store, Function<Deadline, CompletableFuture<Void>> readBarrier) {

    /** Starts a write if the cluster has its level. A store that lacks the level may only be behind, so it catches up first. */
    public <T> CompletableFuture<T> pass(int needed, Deadline deadline, Supplier<CompletableFuture<T>> write) {
        if (needed <= Level.FLOOR || needed <= store.level()) {
            return write.get();
        }
        return readBarrier.apply(deadline).thenCompose(current -> {
            int level = store.level();
            if (level < Level.FLOOR) {
                throw FailureException.noLeader("the leader has not raised the cluster's level yet");
            } else if (level < needed) {
                throw FailureException.unavailable(
                        Cause.UPGRADE_ALL_MEMBERS,
                        "this needs level " + needed + ", and the cluster has " + level
                                + ": upgrade and start all members, without raft.hold_level; trivet status shows their levels");
            }
            return write.get();
        });
    }
}
