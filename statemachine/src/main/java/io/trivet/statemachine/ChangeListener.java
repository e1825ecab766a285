package io.trivet.statemachine;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import java.util.List;

/**
 * Learns of the changes of a {@link Store}, as soon as reads see them. Called on the apply thread, which must not be held up: leave the
 * work to another. Must not throw.
 */
public interface ChangeListener {
    /** @param changes of one or more whole revisions, in their order; the list does not change any more */
    void changed(List<KeyChange> changes);

    /** Whether it has use for changes now; otherwise it gets none. Any thread; must not block. */
    default boolean isAwaiting() {
        return true;
    }

    /** A {@link Command.Check} was applied, and nothing after it. */
    default void checked(long index, Command.Check check) {}

    /** The store holds another content, in which any key may differ; or a takeover has raised and compacted its revision. */
    void replaced();
}
