package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreState;

/** What a restore and a takeover both do to a store, because the old cluster may have gone on from this state. */
public final class Rebase {
    private Rebase() {}

    /**
     * Has a batch forget the history and the changes that are in the database, skip lease ids, and end the leader's term.
     *
     * @param level the cluster's
     * @return the state that the caller must write with the batch, as {@link StoreState#rebased} makes it
     * @throws IllegalArgumentException when no revision could follow
     */
    public static StoreState into(
            Database database, Batch batch, StoreState state, Leases leases, int level, long bump) {
        StoreState rebased = state.rebased(bump);
        Meta.forgetHistory(database, batch, state);
        if (level >= Level.SIXTH_RELEASE && bump > 0) {
            Meta.putRecalled(batch, rebased.revision()); // it has changed nothing, so a watch may begin there
        }
        if (level >= Level.THIRD_RELEASE) {
            leases.skipIds(batch);
        }
        if (level >= Level.FOURTH_RELEASE) {
            leases.endTerm(batch);
        }
        return rebased;
    }
}
