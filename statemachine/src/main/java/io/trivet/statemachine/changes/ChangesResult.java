package io.trivet.statemachine.changes;

import java.util.List;

/** A page of changes, or the reason why it cannot be read. */
public sealed interface ChangesResult {

    /**
     * The matching changes up to some position. A revision is complete, unless it is too large for a page.
     *
     * @param changes in order; may be empty even when more follow
     * @param revision where to continue; after the newest revision when nothing is left
     * @param ordinal the change of that revision at which to continue
     */
    record Page(List<KeyChange> changes, long revision, int ordinal) implements ChangesResult {}

    /** The changes of the first revision are compacted; {@code compactedRevision} is the last whose changes are. */
    record Compacted(long compactedRevision) implements ChangesResult {}
}
