package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Tokens;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.Migration;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.storage.StoreState;
import java.nio.file.Path;

/** Changes a store that a backup was extracted to, before a new cluster opens it. */
public final class RestoredStore {
    private RestoredStore() {}

    /**
     * Makes the store in a directory the first state of a new cluster: its revision and its compacted revision become
     * its old revision plus the bump, so that no revision of the old cluster is readable or reused; its history, its
     * changes and the old cluster's members are deleted. Records keep their revisions; the applied index, term and
     * clock stay. The cluster's level stays too. Equal stores become equal stores. On disk when this returns; after a
     * crash extract the backup once more.
     *
     * @param directory the directory of a closed store, made by {@link BackupFile#extract}
     * @param clusterId the new cluster's id: one line of at most 1,000 characters
     * @param bump at least 0
     * @throws IllegalArgumentException when the cluster id is not such a line, or the bump is negative or too high for a
     *     revision to follow
     * @throws StoreException when the store cannot be read, is of a newer format, or cannot be written
     */
    public static void rebase(Path directory, String clusterId, long bump, StoreOptions options) {
        CheckpointManifest.requireLine("a cluster id", clusterId);
        if (bump < 0) {
            throw new IllegalArgumentException("negative bump " + bump);
        }
        try (Database database = Database.open(directory, options);
                Batch batch = database.batch()) {
            StoreState state = Meta.open(database);
            Meta.putState(batch, Rebase.into(database, batch, state, new Leases(database), Meta.level(database), bump));
            if (!Migration.isPartial(Migration.of(database))) {
                Migration.put(batch, null); // a complete copy is usable, even if etcd is gone
            }
            Tokens tokens = new Tokens(database);
            if (tokens.requirement() == TokenRequirement.CLEARED) {
                tokens.require(batch, TokenRequirement.NONE); // it was cleared for the old cluster's members
            }
            Meta.transfer(batch, clusterId);
            database.write(batch);
            database.flush();
            database.files().compact(Family.HISTORY);
            database.files().compact(Family.CHANGES);
            database.files().compact(Family.VALUES);
        }
    }

    /**
     * Raises the revision and the compacted revision of a {@linkplain #rebase rebased} store, and skips lease IDs in proportion. Equal
     * stores become equal stores. Atomic, and on disk when this returns; a repetition changes nothing.
     *
     * @param directory the directory of a closed store
     * @throws StoreException when the store is missing, is above that revision, or cannot be read or written
     */
    public static void raise(Path directory, long revision, StoreOptions options) {
        try (Database database = Database.open(directory, options);
                Batch batch = database.batch()) {
            StoreState state = Meta.open(database);
            long bump = revision - state.revision();
            if (state.appliedIndex() == 0 || bump < 0) {
                throw new StoreException("the store is missing, or above revision " + revision);
            } else if (bump > 0) {
                int level = Meta.level(database);
                Leases leases = new Leases(database);
                Meta.putState(batch, Rebase.into(database, batch, state, leases, level, bump));
                if (level >= Level.EXPIRY) {
                    leases.skipIds(batch, state.wallMillis(), bump);
                }
                database.write(batch);
                database.flush();
            }
        }
    }

    /**
     * Removes all tokens and users from the store in a directory. Roles stay, and so does {@link Accounts#isOn}. On
     * disk when this returns.
     *
     * @param directory the directory of a closed store
     * @throws StoreException when the store cannot be written
     */
    public static void removeTokens(Path directory, StoreOptions options) {
        try (Database database = Database.open(directory, options);
                Batch batch = database.batch()) {
            Tokens.clear(batch);
            database.write(batch);
            database.flush();
        }
    }
}
