package io.trivet.server.raft.repair;

import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.node.EntryId;
import java.nio.file.Path;

/** Decides whether the store and the log belong together: the third phase of a start. Pure functions, which throw a {@link Refusal}. */
public final class RecoverRules {
    private RecoverRules() {}

    /**
     * Every entry is synced before it is applied. Must hold before Raft starts: the only voter would append other entries in place of
     * the lost ones.
     */
    public static void requireReaches(long lastIndex, long applied) {
        if (lastIndex < applied) {
            throw Reason.LOST_WRITES.because("the raft log has lost entries: it ends at index " + lastIndex
                    + ", but the store has applied index " + applied);
        }
    }

    /**
     * Releases up to 0.5.0 let a leader replace entries that the store had applied.
     *
     * @param loggedTerm the term of the log's entry at the applied index; 0 when it cannot be read
     */
    public static void requireSameEntry(EntryId applied, long loggedTerm, NodeIdentity identity, Path root) {
        if (loggedTerm == 0) {
            throw Reason.STORAGE.because(
                    "the entry " + applied.index() + " of the raft log in " + root + " cannot be read");
        } else if (loggedTerm != applied.term()) {
            throw IdentityRules.diverged(identity, root);
        }
    }
}
