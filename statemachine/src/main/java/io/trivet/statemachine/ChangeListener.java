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

    /**
     * Whether it needs the previous records of changes that have so many bytes in all. If not, long values are not read for it, and it must not
     * decode those records.
     */
    default boolean needsPrevious(long bytes) {
        return true;
    }

    /** A {@link Command.Check} was applied, and nothing after it. */
    default void checked(long index, Command.Check check) {}

    /** The store holds another content, in which any key may differ; or a takeover has raised and compacted its revision. */
    void replaced();

    /**
     * A migration may have changed the records of this revision in place, so that no change tells of it. What a client knows of that revision
     * or an earlier one is void. {@link #replaced} follows.
     */
    default void rewritten(long revision) {}
}
