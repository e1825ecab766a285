package io.trivet.torture.history;

import io.trivet.torture.history.Operation.Outcome;
import java.util.List;

/**
 * Checks the number of revisions of a store that only these clients write to. From the first acknowledged write on, each
 * one has added a revision, and each write of unknown outcome at most one. If there are more, something was applied twice; if
 * there are fewer, something was lost. What the store began with does not matter: clusters of earlier releases have had a
 * revision 0.
 */
public final class RevisionCount {
    private RevisionCount() {}

    /** What is wrong with the store's revision after this history; empty when it is right. */
    public static List<String> check(History history, long storeRevision) {
        List<Operation> applied = history.appliedWrites();
        long first = applied.stream().mapToLong(Operation::revision).min().orElse(storeRevision + 1);
        long added = storeRevision - first + 1;
        int unknown = history.writes(Outcome.UNKNOWN).size();
        if (added >= applied.size() && added <= applied.size() + unknown) {
            return List.of();
        }
        return List.of("the store has " + added + " revisions from " + first + " to " + storeRevision + ", but "
                + applied.size() + " writes were acknowledged and " + unknown + " have an unknown outcome");
    }
}
