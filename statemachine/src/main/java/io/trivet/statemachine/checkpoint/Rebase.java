package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RevisionTimes;
import io.trivet.statemachine.storage.StoreState;

/**
 * The changes that both a restore and a takeover make to a store, because the old cluster may have continued from this
 * state.
 */
public final class Rebase {
    private Rebase() {}

    /**
     * Adds writes to a batch that delete the database's history and changes, skip lease IDs, and reset the leader's
     * term.
     *
     * @param level the cluster's level
     * @return the state that the caller must write with the batch, as {@link StoreState#rebased} makes it
     * @throws IllegalArgumentException when no revision could follow
     */
    public static StoreState into(
            Database database, Batch batch, StoreState state, Leases leases, int level, long bump) {
        StoreState rebased = state.rebased(bump);
        Meta.deleteHistory(database, batch, state);
        if (level >= Level.WATCH_AFTER_RESTORE && bump > 0) {
            Meta.putRecalled(batch, rebased.revision()); // that revision has no changes, so a watch may begin there
        }
        if (level >= Level.LEASE_IDS) {
            leases.skipIds(batch);
        }
        if (level >= Level.LEASE_RENEWAL) {
            leases.endTerm(batch);
        }
        if (level >= Level.STAMPS) {
            RevisionTimes.beginAt(batch, new RevisionTimes.Moment(rebased.revision(), state.wallMillis()));
        }
        return rebased;
    }
}
