package io.trivet.statemachine;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import java.util.List;

/**
 * Receives the changes of a {@link Store} as soon as reads can see them. Called on the apply thread, so it must not
 * block: hand the work to another thread. Must not throw.
 */
public interface ChangeListener {
    /** @param changes the changes of one or more complete revisions, in order; the list is never modified afterwards */
    void changed(List<KeyChange> changes);

    /**
     * Called in place of {@link #changed} for a revision whose changes may not fit into memory, before any later one. The
     * store has them.
     */
    default void changedMany(long revision) {
        replaced();
    }

    /** Whether the listener wants changes now; if not, it receives none. Any thread; must not block. */
    default boolean wantsChanges() {
        return true;
    }

    /**
     * Whether the listener needs the previous records for changes of this total size. If not, their long values are not
     * loaded, and it must not decode those records.
     */
    default boolean needsPrevious(long bytes) {
        return true;
    }

    /** Called when a {@link Command.Check} has been applied, before any later entry. */
    default void checked(long index, Command.Check check) {}

    /**
     * Called when the store's content was replaced, so that any key may differ, or when a takeover has raised and
     * compacted its revision.
     */
    void replaced();

    /**
     * Called when a migration may have rewritten the records of this revision in place, without reporting changes. What
     * a client knows of that revision or an earlier one is invalid. A call of {@link #replaced} follows.
     */
    default void rewritten(long revision) {}
}
