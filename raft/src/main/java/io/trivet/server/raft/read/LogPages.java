package io.trivet.server.raft.read;

import io.trivet.server.directory.Corruption;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.log.CorruptLogException;
import io.trivet.server.log.RecordSource;
import io.trivet.server.raft.node.RaftEntry;
import io.trivet.server.raft.read.LogPage.Previous;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads what this node has applied from its log. Thread-safe. It takes no lock of JRaft or the store, and the log's read lock for one
 * record at a time.
 */
public final class LogPages {
    /** A page ends with the entry that brings it to this size. */
    static final int FULL_BYTES = 4 << 20;

    /** The size that is counted for an entry in addition to its writes. */
    private static final int ENTRY_BYTES = 20;

    /** Enough stamps for several minutes of an archiver's polls. */
    private static final int MAX_STAMPS = 1024;

    /** The store's last entry at some moment. Only Raft's own entries follow it, up to the index {@code end}. */
    private record Stamp(Previous entry, long end) {}

    /** The stamps by index. They prove that a page continues an archive when the log no longer can. */
    private final NavigableMap<Long, Stamp> stamps = new TreeMap<>();

    private final RecordSource log;
    private final Store store;
    private final LongSupplier raftApplied;
    private final long firstTerm;
    private final BooleanSupplier stopped;
    private final Consumer<Corruption> onCorruption;

    /**
     * @param raftApplied how far Raft has applied the log, including its own entries
     * @param firstTerm the first term of the node's {@link io.trivet.server.directory.Incarnation}
     * @param stopped whether this node must not serve reads any more
     */
    public LogPages(
            RecordSource log,
            Store store,
            LongSupplier raftApplied,
            long firstTerm,
            BooleanSupplier stopped,
            Consumer<Corruption> onCorruption) {
        this.log = log;
        this.store = store;
        this.raftApplied = raftApplied;
        this.firstTerm = firstTerm;
        this.stopped = stopped;
        this.onCorruption = onCorruption;
        remember(raftApplied.getAsLong(), store.state());
    }

    /**
     * Reads the page after an index. Waits for the disk. The thread must not be interrupted, which would close the log.
     *
     * @param after empty for the store's applied index
     * @throws FailureException {@link Failure.Compacted} when the log lacks an entry that may have writes
     */
    public LogPage read(OptionalLong after) {
        // Read in this order, only Raft's own entries lie between the two indexes. But Raft also skips entries once the
        // replica has halted.
        long raftIndex = raftApplied.getAsLong();
        StoreState applied = store.state();
        if (stopped.getAsBoolean()) {
            throw FailureException.stopping();
        } else if (applied.appliedTerm() < firstTerm) { // the store is still from the previous incarnation
            throw FailureException.unavailable(Cause.STARTING, "this node has not applied the takeover yet");
        }
        Stamp stamp = remember(raftIndex, applied);
        if (after.isEmpty() || after.getAsLong() >= applied.appliedIndex()) {
            return new LogPage(stamp.entry(), List.of(), stamp.end(), false, applied.revision(), true);
        }
        return readEntries(after.getAsLong(), applied, stamp.end());
    }

    /** @param raftIndex must have been read before the store's state */
    private synchronized Stamp remember(long raftIndex, StoreState applied) {
        Previous entry = new Previous(applied.appliedIndex(), applied.appliedTerm(), applied.wallMillis());
        Stamp stamp = new Stamp(entry, Math.max(raftIndex, entry.index()));
        stamps.put(entry.index(), stamp);
        if (stamps.size() > MAX_STAMPS) {
            stamps.pollFirstEntry();
        }
        return stamp;
    }

    /** The last entry with writes up to an index; null if no stamp reaches it. */
    private synchronized @Nullable Stamp remembered(long index) {
        Map.Entry<Long, Stamp> floor = stamps.floorEntry(index);
        return floor != null && floor.getValue().end() >= index ? floor.getValue() : null;
    }

    /**
     * A leader's snapshot replaces the store before the log is truncated. Until then the log may have entries below the
     * store's index that were never committed. But if it has the store's last entry, all before that are committed
     * (Ongaro's dissertation, 3.5), and stay as they are until they are compacted.
     */
    private LogPage readEntries(long after, StoreState applied, long end) {
        RaftEntry newest = entry(applied.appliedIndex());
        if (newest == null || newest.id().term() != applied.appliedTerm()) {
            throw compacted(after + 1);
        }
        Previous previous = previous(after);
        List<Entry> entries = new ArrayList<>();
        Stamp known = remembered(after);
        long last = known == null ? after : known.end();
        long bytes = 0;
        while (last < applied.appliedIndex() && bytes < FULL_BYTES) {
            last++;
            RaftEntry entry = last == applied.appliedIndex() ? newest : entry(last);
            if (entry == null) {
                throw compacted(last);
            }
            ByteBuffer writes = entry.proposal();
            if (writes != null) {
                entries.add(new Entry(last, entry.id().term(), writes));
                bytes += ENTRY_BYTES + writes.remaining();
            }
        }
        if (last == applied.appliedIndex()) {
            return new LogPage(previous, entries, end, false, applied.revision(), true);
        }
        long revision = store.revisionUpTo(last);
        return new LogPage(previous, entries, last, true, revision < 0 ? applied.revision() : revision, revision >= 0);
    }

    private @Nullable Previous previous(long upTo) {
        for (long index = upTo; index > 0; index--) {
            RaftEntry entry = entry(index);
            if (entry == null) {
                Stamp known = remembered(index);
                return known == null ? null : known.entry();
            }
            ByteBuffer writes = entry.proposal();
            if (writes != null) {
                return new Previous(index, entry.id().term(), ProposalCodec.wallMillis(writes));
            }
        }
        return new Previous(0, 0, 0);
    }

    /** The entry at an index. Null only if the log does not have it: a corrupt entry throws. */
    private @Nullable RaftEntry entry(long index) {
        byte[] record = record(index);
        RaftEntry entry = EntryCodec.decode(record);
        if (record != null && (entry == null || entry.id().index() != index)) {
            throw corrupt("the entry at index " + index + " is corrupt");
        }
        return entry;
    }

    private byte @Nullable [] record(long index) {
        try {
            return log.read(index);
        } catch (ClosedChannelException e) {
            throw FailureException.stopping();
        } catch (IOException e) {
            throw e instanceof CorruptLogException || Disk.isUnreadable(e)
                    ? corrupt(Disk.reason(e))
                    : unreadable(Disk.reason(e));
        }
    }

    private FailureException corrupt(String reason) {
        FailureException failure = unreadable(reason);
        onCorruption.accept(Corruption.of(Corruption.Kind.LOG, failure.failure().detail()));
        return failure;
    }

    private static FailureException unreadable(String reason) {
        return new FailureException(new Failure.Failed("log_unreadable", "the raft log cannot be read: " + reason));
    }

    private FailureException compacted(long index) {
        return new FailureException(new Failure.Compacted(
                store.compactedRevision(),
                "this node's log no longer has index " + index + "; ask another member, or begin with a backup"));
    }
}
