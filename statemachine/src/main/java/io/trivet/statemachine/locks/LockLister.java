package io.trivet.statemachine.locks;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.expiry.LockIndex;
import io.trivet.statemachine.expiry.LockWaiters;
import io.trivet.statemachine.locks.LockList.Client;
import io.trivet.statemachine.locks.LockList.Lock;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Finds the locks in a view. The {@link LockIndex} and the rows of {@link LockWaiters} name all candidates; while the
 * index is incomplete, those of {@link ExpiryRows} do, as each lock expires. Most of them come in no useful order: this
 * class keeps the lowest names and drops the others. A dropped name never comes back, so a lock that stays has all its
 * clients. One thread.
 */
public final class LockLister {
    /**
     * A record's lookup costs about as much as this many cursor steps, plus one step per {@link #BYTES_PER_ROW} bytes.
     */
    private static final int ROWS_PER_LOOKUP = 8;

    private static final int BYTES_PER_ROW = 256;

    private static final int MAX_CANDIDATE_BYTES = 8 << 20;
    private static final int BYTES_OF_ARRAY = 24;

    /** The list ends with the lock that exceeds this size. */
    private static final int MAX_BYTES = 1 << 20;

    private static final Comparator<Name> ORDER =
            Comparator.comparing(Name::bytes, Arrays::compareUnsigned).thenComparing(Name::isQueue);

    private final View view;
    private final ClusterTime time;
    private final LockQuery query;

    /** The ranges that the client may read, by start key. */
    private final NavigableMap<byte[], KeyRange> readable = new TreeMap<>(Arrays::compareUnsigned);

    /** The locks found so far: at most one more than the limit, to show whether more follow. */
    private final NavigableMap<Name, FoundLock> found = new TreeMap<>(ORDER);

    /** Keys of records that expire and have not been read yet. */
    private final List<byte[]> candidates = new ArrayList<>();

    private long candidateBytes;
    private long rowsLeft;

    /** A queue of etcd's API and a Trivet lock can have the same name. */
    private record Name(byte[] bytes, boolean isQueue) {}

    private LockLister(View view, ClusterTime time, LockQuery query) {
        this.view = view;
        this.time = time;
        this.query = query;
        KeyRange.union(query.readable()).forEach(range -> readable.put(range.start(), range));
    }

    /** @param accounts show which waiters still have valid tokens */
    public static LockList list(View view, ClusterTime time, Accounts accounts, LockQuery query) {
        return new LockLister(view, time, query).list(accounts);
    }

    private LockList list(Accounts accounts) {
        boolean isIndexed = LockIndex.isComplete(view);
        KeyRange queueKeys =
                new KeyRange(query.names().start(), null); // a name may be in the range, and its keys after it
        boolean isComplete = walk(() -> isIndexed
                ? LockIndex.visitQueueKeys(view, queueKeys, this::visitQueueKey)
                : ExpiryRows.visitKeysOfLeases(view, this::visitQueueKey));
        if (!isComplete) {
            found.clear(); // the holder of any queue may be among the keys that are left
        }
        isComplete &= walk(() ->
                LockWaiters.visitWaiting(view, time, token -> accounts.isCurrent(token, time), this::visitWaiter));
        if (isIndexed) {
            isComplete &= walk(() -> LockIndex.visitLocks(view, query.names(), this::visitLock) || rowsLeft > 0);
        } else {
            isComplete &= walk(() -> ExpiryRows.visitKeysWithTtl(view, query.maxRows(), this::visitRecord));
            isComplete &= walk(() -> ExpiryRows.visitKeysOfLeases(view, (key, lease) -> visitRecord(key)));
            isComplete &= walk(this::readCandidates);
        }
        List<Lock> locks = firstLocks();
        return new LockList(Meta.state(view).revision(), locks, locks.size() < found.size(), isComplete);
    }

    /** Runs a walk with its own budget of rows, so that many records of one kind do not hide the locks of another. */
    private boolean walk(BooleanSupplier reachesEnd) {
        rowsLeft = query.maxRows();
        return reachesEnd.getAsBoolean();
    }

    /** Adds a key to its queue. A client sees either the whole queue or none of it. */
    private boolean visitQueueKey(byte[] key, long lease) {
        int slash = LockIndex.queueNameLength(key, lease);
        if (slash >= 0) {
            Name name = new Name(Arrays.copyOf(key, slash), true);
            if (isWanted(name, KeyRange.ofPrefix(Arrays.copyOf(key, slash + 1)))) {
                KeyRecord record = record(row(key));
                FoundLock queue = found.computeIfAbsent(name, absent -> new FoundLock(null));
                queue.add(record.createRevision(), Client.of(record));
                dropLast();
            }
        }
        return --rowsLeft > 0;
    }

    /** Adds a waiter to its lock. Any record counts as a held lock if a request waits for its key. */
    private boolean visitWaiter(byte[] key, LockRequest request, long number) {
        Name name = new Name(key, false);
        if (!found.containsKey(name) && isWanted(name, KeyRange.ofKey(key))) {
            addHolder(name, row(key));
        }
        FoundLock lock = found.get(name);
        if (lock != null && !lock.isHeldBy(request.ticket())) { // a new holder stays in the queue until it asks again
            lock.add(number, Client.ofRequest(request.value()));
        }
        return --rowsLeft > 0;
    }

    /** Adds an indexed lock. These arrive in name order, so the walk stops after the last one that fits. */
    private boolean visitLock(byte[] key) {
        Name name = new Name(key, false);
        if (!found.containsKey(name) && isWanted(name, KeyRange.ofKey(key))) {
            addHolder(name, row(key));
        }
        return --rowsLeft > 0 && fits(name);
    }

    private boolean visitRecord(byte[] key) {
        Name name = new Name(key, false);
        if (!found.containsKey(name) && isWanted(name, KeyRange.ofKey(key))) {
            candidates.add(key);
            candidateBytes += key.length + BYTES_OF_ARRAY;
        }
        return --rowsLeft > 0 && (candidateBytes < MAX_CANDIDATE_BYTES || readCandidates());
    }

    /**
     * Adds the candidates that are locks; returns whether it has read all. Records that expire are usually neighbours, and a step to the
     * next row is much faster than a look-up, so it reads them in the order of their keys.
     */
    private boolean readCandidates() {
        candidates.sort(Arrays::compareUnsigned);
        try (Cursor rows = view.rows(Family.LATEST)) {
            for (byte[] key : candidates) {
                if (rowsLeft <= 0) {
                    return false;
                } else if (!Arrays.equals(rows.key(), key)) {
                    rows.seek(key);
                    rowsLeft -= ROWS_PER_LOOKUP;
                }
                byte[] row = rows.value();
                rowsLeft -= 1 + row.length / BYTES_PER_ROW;
                if (RecordCodec.isLock(row)) {
                    addHolder(new Name(key, false), row);
                }
                rows.next();
            }
            return true;
        } finally {
            candidates.clear();
            candidateBytes = 0;
        }
    }

    /** @param keys the keys that the client must be allowed to read */
    private boolean isWanted(Name name, KeyRange keys) {
        Map.Entry<byte[], KeyRange> allowed = readable.floorEntry(keys.start());
        return query.names().contains(name.bytes())
                && allowed != null
                && allowed.getValue().contains(keys)
                && fits(name);
    }

    private boolean fits(Name name) {
        return found.size() <= query.limit() || ORDER.compare(name, found.lastKey()) <= 0;
    }

    private void addHolder(Name name, byte[] row) {
        KeyRecord record = record(row);
        KeyRecord.Holder holder = record.holder();
        FoundLock lock = new FoundLock(holder == null ? null : holder.ticket());
        lock.add(0, Client.of(record)); // waiters have numbers from 1 on
        found.put(name, lock);
        dropLast();
    }

    private void dropLast() {
        if (found.size() > query.limit() + 1) {
            found.remove(found.lastKey());
        }
    }

    private byte[] row(byte[] key) {
        byte[] row = Objects.requireNonNull(view.get(Family.LATEST, key), "the record of a key that meta names");
        rowsLeft -= ROWS_PER_LOOKUP + RecordCodec.wholeBytes(row) / BYTES_PER_ROW;
        return row;
    }

    private KeyRecord record(byte[] row) {
        return ExpiryRows.withExpiry(view, time, new LongValues(view).record(row));
    }

    private List<Lock> firstLocks() {
        List<Lock> locks = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Name, FoundLock> entry : found.entrySet()) {
            if (locks.size() == query.limit() || bytes > MAX_BYTES) {
                break;
            }
            Lock lock = entry.getValue()
                    .toLock(entry.getKey().bytes(), entry.getKey().isQueue());
            locks.add(lock);
            bytes += lock.name().length + lock.holder().value().length;
            bytes += lock.waiters().stream()
                    .mapToInt(waiter -> waiter.value().length)
                    .sum();
        }
        return locks;
    }
}
