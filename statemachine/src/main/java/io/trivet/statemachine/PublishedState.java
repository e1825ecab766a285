package io.trivet.statemachine;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.Migration;
import io.trivet.statemachine.storage.RowSource;
import io.trivet.statemachine.storage.StoreState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that the apply thread publishes to readers. Only the apply thread writes it; any thread reads it.
 *
 * <p>A batch is announced before it becomes visible in the database, and published afterwards. If a reader finds the
 * announced revision equal to the published one that it began with, nothing newer was visible to it. The published
 * revision alone cannot prove that, as a batch is visible shortly before it is published.
 */
final class PublishedState {
    private final EntryRevisions entries = new EntryRevisions();
    private volatile StoreState state;
    private volatile long announcedRevision;
    private volatile Membership membership;
    private volatile int level;
    private volatile ClusterTime time;
    private volatile Accounts accounts = Accounts.NONE;
    private volatile @Nullable Migration migration;
    private volatile long recalled;
    private volatile long clientCompacted;
    private volatile List<ChangeListener> listeners = List.of();

    PublishedState(StoreState state, Membership membership, int level, ClusterTime time) {
        this.state = state;
        this.membership = membership;
        this.level = level;
        this.time = time;
        announcedRevision = state.revision();
    }

    StoreState state() {
        return state;
    }

    long announcedRevision() {
        return announcedRevision;
    }

    void announce(long revision) {
        announcedRevision = revision;
    }

    /** The revisions after the latest entries, including entries that are applied but not yet published. */
    EntryRevisions entries() {
        return entries;
    }

    void publish(StoreState state) {
        this.state = state;
    }

    /**
     * Publishes the state after these changes, and notifies the listeners.
     *
     * @param values the source of the superseded long values, which are loaded only if a listener needs them
     */
    void publish(StoreState state, List<KeyChange> changes, LongValues values) {
        this.state = state;
        List<KeyChange> withValues = null;
        List<KeyChange> whole = null;
        for (ChangeListener listener : listeners) {
            if (changes.isEmpty() || !listener.wantsChanges()) {
                continue;
            }
            if (withValues == null) {
                withValues =
                        changes.stream().map(change -> change.withValue(values)).toList();
            }
            if (!listener.needsPrevious(KeyChange.totalBytes(changes))) {
                listener.changed(withValues);
            } else {
                whole = whole != null
                        ? whole
                        : withValues.stream()
                                .map(change -> change.whole(values))
                                .toList();
                listener.changed(whole);
            }
        }
    }

    /** Notifies the listeners of the published revision, whose changes they have not received. */
    void changedMany() {
        for (ChangeListener listener : listeners) {
            if (listener.wantsChanges()) {
                listener.changedMany(state.revision());
            }
        }
    }

    /** Notifies the listeners that the published state does not follow from the changes that they have received. */
    void replaced() {
        listeners.forEach(ChangeListener::replaced);
    }

    /** See {@link ChangeListener#rewritten}. */
    void rewritten() {
        listeners.forEach(listener -> listener.rewritten(state.compactedRevision()));
    }

    void checked(long index, Command.Check check) {
        listeners.forEach(listener -> listener.checked(index, check));
    }

    void listen(List<ChangeListener> all) {
        listeners = all;
    }

    Membership membership() {
        return membership;
    }

    void publish(Membership changed) {
        membership = changed;
    }

    int level() {
        return level;
    }

    void publishLevel(int raised) {
        level = raised;
    }

    /** The cluster's time, from the last entry that carried it. */
    ClusterTime time() {
        return time;
    }

    void publish(ClusterTime passed) {
        time = passed;
    }

    Accounts accounts() {
        return accounts;
    }

    void publish(Accounts changed) {
        accounts = changed;
    }

    @Nullable Migration migration() {
        return migration;
    }

    /** The first revision whose changes are known. */
    long firstChange() {
        return state.firstChange(recalled);
    }

    /** See {@link Store#clientCompacted}. */
    long clientCompacted() {
        return level >= Level.AUTOMATIC_COMPACTION ? clientCompacted : Math.max(0, firstChange() - 1);
    }

    void publishClientCompacted(long revision) {
        clientCompacted = revision;
    }

    /** Reloads and publishes the fields that no ordinary write changes. */
    void publishRare(RowSource rows) {
        migration = Migration.of(rows);
        recalled = Meta.recalled(rows);
        clientCompacted = Meta.clientCompacted(rows);
    }
}
