package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.PastRecordFinder;
import io.trivet.statemachine.storage.RowSource.Row;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Walks the keys of a range that had a record at a revision, in ascending or descending order. One thread.
 *
 * <p>For the newest revision that is {@code latest}. For an earlier one a key may also have been deleted since: all
 * deletions are noted in {@code history}, whose keys are walked in parallel. Keys that changed since need lookups of
 * their own, see {@link PastRecordFinder}.
 */
final class RangeWalk implements AutoCloseable {
    /** Stands for a row that was not read. */
    private static final byte[] UNREAD = {};

    private final long revision;
    private final boolean reverse;
    private final boolean countsOnly;
    private final PastRecordFinder history;
    private final Cursor latest;
    private final @Nullable Cursor noted;

    /** The next keys of the two families; null after the last. */
    private byte @Nullable [] nextLatest;

    private byte @Nullable [] nextNoted;

    private byte[] key = {};
    private byte @Nullable [] row;
    private boolean hasChangedSince;

    private final int maxSteps;
    private int steps;

    /** @param maxSteps after this many steps it stops soon, at any key */
    RangeWalk(View view, StoreState state, ListRequest request, long revision, int maxSteps) {
        this.maxSteps = maxSteps;
        this.revision = revision;
        this.reverse = request.reverse();
        this.countsOnly = request.detail() == Detail.COUNT;
        KeyRange range = request.range();
        this.history = new PastRecordFinder(view, state::compactedRevision);
        byte[] end = range.end();
        latest = view.rows(Family.LATEST, range.start(), end);
        noted = revision == state.revision()
                ? null
                : view.rows(
                        Family.HISTORY, Keys.firstHistory(range.start()), end == null ? null : Keys.firstHistory(end));
        if (reverse) {
            latest.toLast();
            if (noted != null) {
                noted.toLast();
            }
        }
        findLatest();
        findNoted();
    }

    /** Advances to the next examined key, whether it had a record or not. Returns false after the last. */
    boolean next() {
        byte[] first = nextLatest;
        if (first == null || (nextNoted != null && isBefore(nextNoted, first))) {
            first = nextNoted;
        }
        if (first == null) {
            return false;
        }
        key = first;
        row = null;
        if (nextLatest != null && Arrays.equals(first, nextLatest)) {
            row = !countsOnly ? latest.value() : noted == null ? UNREAD : latest.version();
            latest.step(reverse);
            findLatest();
        }
        boolean isNoted = nextNoted != null && Arrays.equals(first, nextNoted);
        Row note = isNoted ? passNotes(Objects.requireNonNull(noted)) : null;
        if (isNoted) {
            findNoted();
        }
        byte[] current = row;
        if (noted != null && !(countsOnly && wasCreated(row))) {
            row = history.rowAt(row, revision, () -> note);
        }
        hasChangedSince = isNoted || !Arrays.equals(row, current);
        steps++;
        return true;
    }

    /**
     * Whether the current record's key was created at or before the revision. Then it had a record at that revision,
     * and a count need not find which.
     */
    private boolean wasCreated(byte @Nullable [] current) {
        return current != null && Version.of(current).createRevision() <= revision;
    }

    private boolean isBefore(byte[] one, byte[] other) {
        int order = Arrays.compareUnsigned(one, other);
        return reverse ? order > 0 : order < 0;
    }

    private void findLatest() {
        nextLatest = latest.hasRow() ? latest.key() : null;
    }

    /** Finds the next key with a noted change after the revision. */
    private void findNoted() {
        nextNoted = null;
        while (noted != null && nextNoted == null && noted.hasRow()) {
            byte[] found = Keys.historyKey(noted.key());
            if (reverse) {
                noted.seek(Keys.newestHistory(found)); // the cursor is at the key's oldest note
            }
            boolean isAfterLatest = nextLatest != null && !isBefore(found, nextLatest); // its turn comes later
            if (Keys.historyRevision(noted.key()) > revision || isAfterLatest || steps > maxSteps) {
                nextNoted = found;
            } else {
                skipNoted(found);
            }
            steps++;
        }
    }

    /**
     * Moves from the current key's newest note to the next key, and returns its first note after the revision; null if
     * there is none. Most keys have one note, which needs no seek.
     */
    private @Nullable Row passNotes(Cursor notes) {
        Row first = Keys.historyRevision(notes.key()) > revision ? new Row(notes.key(), notes.value()) : null;
        notes.next();
        boolean hasOlder = notes.hasRow() && Arrays.equals(Keys.historyKey(notes.key()), key);
        if (hasOlder && Keys.historyRevision(notes.key()) > revision) {
            notes.seekBefore(Keys.history(key, revision));
            first = new Row(notes.key(), notes.value());
        }
        if (hasOlder || reverse) {
            skipNoted(key);
        }
        return first;
    }

    private void skipNoted(byte[] found) {
        if (noted != null && reverse) {
            noted.seekBefore(Keys.newestHistory(found));
        } else if (noted != null) {
            noted.seek(Keys.history(found, 0));
        }
    }

    /** Skips all keys with this prefix. */
    void skip(byte[] prefix) {
        byte[] after = KeyRange.prefixEnd(prefix);
        for (Cursor cursor : noted == null ? new Cursor[] {latest} : new Cursor[] {latest, noted}) {
            boolean isLatest = cursor == latest;
            if (reverse) {
                cursor.seekBefore(isLatest ? prefix : Keys.firstHistory(prefix));
            } else if (after == null) {
                cursor.toEnd();
            } else {
                cursor.seek(isLatest ? after : Keys.firstHistory(after));
            }
        }
        findLatest();
        findNoted();
    }

    /** The current key. */
    byte[] key() {
        return key;
    }

    /**
     * The current key's row at the revision, null when it had none. If records are only counted, its bytes are
     * arbitrary.
     */
    byte @Nullable [] row() {
        return row;
    }

    /** Whether the key has changed after the revision. Valid only for a walk at the compacted revision that does not just count. */
    boolean hasChangedSince() {
        return hasChangedSince;
    }

    /** Whether the walk has exceeded its limit of steps. */
    boolean hasExceededSteps() {
        return steps > maxSteps;
    }

    @Override
    public void close() {
        latest.close();
        if (noted != null) {
            noted.close();
        }
    }
}
