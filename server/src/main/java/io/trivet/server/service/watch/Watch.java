package io.trivet.server.service.watch;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.watch.WatchRequest.Start;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of changes, which it consumes at its own pace through {@link #poll}. While it keeps up,
 * {@link LiveChanges} adds each new revision to its pending queue. Once that is too long, or evicted, the watch
 * continues from the store, through {@link StoreReads}. So a slow client's backlog takes no memory. Thread-safe; no
 * method blocks.
 */
public final class Watch implements AutoCloseable {
    /** The maximum number of pending revisions per watch: thousands of clients may lag at once. */
    static final int MAX_PENDING = 256;

    /** What {@link #poll} returns. */
    public sealed interface Message {}

    /** The client must discard its state, because the changes since then are compacted. */
    public record Reset() implements Message {}

    /** Changes after this revision follow. */
    public record Begun(long revision) implements Message {}

    /** Records that existed at the revision at which the watch began, in the form of puts. */
    public record State(long revision, List<KeyChange> records) implements Message {}

    /** The initial state is complete; changes after this revision follow. */
    public record Synced(long revision) implements Message {}

    /** Changes of one revision. Some of them may be of keys that only other watches cover. */
    public record Changes(ChangeSet set, List<KeyChange> changes) implements Message {}

    /** All requested changes have been delivered, up to this revision. */
    public record WatchEnd(long revision) implements Message {}

    private enum Phase {
        /** Receives new revisions as they are applied. */
        LIVE,
        /** Continues from its position, once all pending sets are polled. */
        BEHIND,
        /** Waits for the changes from its position on. */
        READING
    }

    private final long number;
    private final WatchRequest request;
    private final WatchStart start;
    private final BooleanSupplier allowed;
    private final LiveChanges live;
    private final StoreReads reads;
    private final Consumer<Watch> whenClosed;
    private Runnable ready = () -> {};

    /** The message to deliver before all others. */
    private @Nullable Message firstMessage;

    private final Deque<ChangeSet> pending = new ArrayDeque<>(1);
    private Phase phase = Phase.BEHIND;
    private ChangePosition position;
    private long first;

    /** The last revision delivered to the client. */
    private long lastDelivered;

    private long partlyDelivered;

    /** The view of the revision that is sent in parts, kept until the client has all of them. */
    private RevisionViews.@Nullable View view;

    /** Whether the next changes happened before the client had caught up. */
    private boolean isBehind;

    /** How many of the pending sets the client still has to get until it has caught up. */
    private int backlog;

    /** The ranges of the initial state that are left to list; null once it is delivered. */
    private @Nullable List<KeyRange> unlisted;

    private @Nullable ChangeSet page;
    private List<KeyRange> rangesAfterPage = List.of();
    private boolean listing;

    /** Whether the client has received everything and waits for more. */
    private boolean waits;

    private @Nullable FailureException failure;
    private boolean closed;

    /**
     * @param number unique among the watches
     * @param allowed as in {@link Watcher}
     */
    Watch(
            long number,
            WatchRequest request,
            WatchStart start,
            BooleanSupplier allowed,
            LiveChanges live,
            StoreReads reads,
            Consumer<Watch> whenClosed) {
        this.number = number;
        this.request = request;
        this.start = start;
        this.first = start.first();
        this.isBehind = first <= start.newest();
        this.position = new ChangePosition(first, 0);
        this.lastDelivered = first - 1;
        if (start.isReset()) {
            firstMessage = new Reset();
        } else if (request.start() == Start.NOW && !request.withState()) {
            firstMessage = new Begun(start.newest());
        }
        if (start.withState()) {
            unlisted = start.newest() == 0 ? List.of() : request.keys().ranges();
        }
        this.allowed = allowed;
        this.live = live;
        this.reads = reads;
        this.whenClosed = whenClosed;
    }

    /** Deterministic, so that sets of watches have the same order each time a simulation is replayed. */
    @Override
    @SuppressWarnings("EqualsHashCode") // a watch equals only itself
    public int hashCode() {
        return Long.hashCode(number);
    }

    /** The last revision to deliver. */
    long until() {
        return start.until();
    }

    public WatchedKeys keys() {
        return request.keys();
    }

    /** The newest revision when the watch began. */
    public long revision() {
        return start.newest();
    }

    /** Decides whether a client can accept records now. Called with the watch's lock held; must not block. */
    @FunctionalInterface
    public interface Gate {
        /** @param bytes the approximate size of the watched keys' changes */
        boolean admits(ChangeSet set, int bytes);
    }

    /**
     * Adds up the sizes of one revision's changes of the watched keys, on another thread. If they cannot be read, the
     * watch fails, and the result never completes.
     */
    public CompletableFuture<Long> measure(long revision, ToLongFunction<KeyChange> size) {
        return reads.sizes().measure(this, revision, size);
    }

    /**
     * Returns the next message for the client; null when there is none yet.
     *
     * @param whenReady called when a message becomes available after there was none, and when the watch fails; must not
     *     block
     * @throws FailureException when the watch has failed, because the next changes are compacted or the node can no
     *     longer serve it
     */
    public @Nullable Message poll(Runnable whenReady) {
        return poll(whenReady, (set, bytes) -> true);
    }

    /**
     * Like {@link #poll(Runnable)}, but also returns null if the gate does not admit the next message. The caller must
     * then poll again without being notified.
     */
    public synchronized @Nullable Message poll(Runnable whenReady, Gate gate) {
        ready = whenReady;
        Message next = firstMessage;
        firstMessage = null;
        if (failure != null) {
            throw failure;
        } else if (next != null) {
            return next;
        }
        // The store publishes its accounts before its changes, so no change after a revocation gets past this.
        if ((page != null || !pending.isEmpty()) && !allowed.getAsBoolean()) {
            throw FailureException.tokenInvalidated();
        }
        return unlisted != null ? pollState(unlisted, gate) : pollChanges(gate);
    }

    private @Nullable Message pollChanges(Gate gate) {
        ChangeSet next = pending.peek();
        if (next == null ? reached() >= until() : next.revision() > until()) {
            return new WatchEnd(until());
        } else if (next != null) {
            List<KeyChange> changes = next.changes();
            if (changes != null) {
                if (!gate.admits(next, watchedBytes(changes))) {
                    return null;
                }
                pending.remove();
                partlyDelivered = next.more() ? next.revision() : 0;
                lastDelivered = next.more() ? lastDelivered : next.revision();
                backlog = Math.max(0, backlog - 1);
                isBehind &= phase != Phase.LIVE || backlog > 0;
                releaseView();
                return new Changes(next, changes);
            }
            pending.clear();
            phase = Phase.BEHIND;
            isBehind = true;
            position = new ChangePosition(next.revision(), next.ordinal());
        }
        waits = true;
        read();
        return null;
    }

    private int watchedBytes(List<KeyChange> changes) {
        int bytes = 0;
        for (KeyChange change : changes) {
            bytes += keys().contains(change.key()) ? change.bytes() : 0;
        }
        return bytes;
    }

    /** Whether the client has received the start of a revision, but not its end. */
    synchronized boolean hasPartOf(long revision) {
        return partlyDelivered == revision;
    }

    private @Nullable Message pollState(List<KeyRange> left, Gate gate) {
        ChangeSet next = page;
        List<KeyChange> records = next == null ? null : next.changes();
        if (next != null && records != null && !gate.admits(next, next.bytes())) {
            return null;
        }
        page = null;
        if (records != null) {
            unlisted = rangesAfterPage;
            return new State(revision(), records);
        } else if (left.isEmpty()) {
            unlisted = null;
            return new Synced(revision());
        }
        waits = true;
        if (!listing) {
            listing = true;
            reads.list(this, revision(), left);
        }
        return null;
    }

    /** Receives the next page of the initial state, or null if the scanned ranges were empty. */
    synchronized void listed(@Nullable ChangeSet records, List<KeyRange> rest) {
        listing = false;
        page = records;
        rangesAfterPage = rest;
        if (records == null) {
            unlisted = rest;
        }
        wake();
    }

    /** The revision up to which the client has received all changes; -1 until it has the initial state. */
    public synchronized long reached() {
        if (unlisted != null) {
            return -1;
        } else if (!pending.isEmpty()) {
            return lastDelivered;
        }
        long before = Math.max(lastDelivered, position.revision() - 1);
        return phase == Phase.LIVE ? Math.max(before, live.position()) : before;
    }

    synchronized ChangePosition position() {
        return position;
    }

    synchronized boolean isClosed() {
        return closed || failure != null;
    }

    /** Whether the next changes happened before the client had caught up. */
    public synchronized boolean isBehind() {
        return isBehind;
    }

    private void read() {
        if (phase == Phase.BEHIND && pending.isEmpty() && waits) {
            phase = Phase.READING;
            live.join(this);
        }
    }

    /** Makes the watch live, starting with the revisions since its position. */
    synchronized void joined(List<ChangeSet> since) {
        phase = Phase.LIVE;
        backlog = since.size();
        isBehind &= backlog > 0;
        pending.addAll(since);
        wake();
    }

    synchronized void add(ChangeSet set) {
        if (phase != Phase.LIVE || set.revision() < position.revision()) {
            return;
        } else if (pending.size() >= MAX_PENDING) {
            missed(set.revision());
            return;
        }
        pending.add(set);
        wake();
    }

    /** Reports that this revision will not be delivered live, so the watch falls behind. */
    synchronized void missed(long next) {
        if (phase == Phase.LIVE) {
            phase = Phase.BEHIND;
            isBehind = true;
            position = new ChangePosition(Math.max(next, position.revision()), 0);
            read();
        }
    }

    /** Takes ownership of the view of a revision whose first part the watch is about to receive. */
    synchronized void keep(RevisionViews.View next) {
        RevisionViews.View before = view;
        view = next;
        if (before != null) {
            before.close();
        }
        releaseView();
    }

    private void releaseView() {
        if (view != null && (isClosed() || reached() >= view.revision)) {
            view.close();
            view = null;
        }
    }

    /** Receives the changes that were read from the watch's position up to {@code next}. */
    synchronized void found(List<ChangeSet> sets, ChangePosition next) {
        phase = Phase.BEHIND;
        position = next;
        pending.addAll(sets);
        releaseView();
        if (!sets.isEmpty() || reached() >= until()) {
            wake();
        } else {
            read();
        }
    }

    /** How the watch may resume past compacted revisions; null if it may not, such as in the middle of a revision. */
    synchronized WatchRequest.@Nullable Resumption resumption() {
        return hasPartOf(position.revision()) ? null : request.resumption();
    }

    /**
     * Reports that the changes at the watch's position are compacted. A watch from the oldest revision continues with
     * those that remain.
     */
    synchronized void compacted(long compactedRevision) {
        if (request.start() == Start.OLDEST && position.equals(new ChangePosition(first, 0))) {
            first = compactedRevision + 1;
            position = new ChangePosition(first, 0);
            lastDelivered = compactedRevision;
            phase = Phase.BEHIND;
            read();
        } else {
            fail(WatchStart.compacted(position.revision(), compactedRevision));
        }
    }

    /**
     * Fails the watch as compacted if its client relies on the records of this revision, which a migration has changed
     * in place.
     */
    synchronized void rewritten(long revision) {
        if (first <= revision + 1) {
            fail(new FailureException(new Failure.Compacted(
                    revision,
                    "a migration from etcd has replaced the records of revision " + revision + "; list them again")));
        }
    }

    private void wake() {
        if (waits) {
            waits = false;
            ready.run();
        }
    }

    synchronized void fail(FailureException why) {
        if (failure == null && !closed) {
            failure = why;
            releaseView();
            ready.run();
        }
    }

    /** Whether the watch has failed, so that the rest of what was polled can be discarded. */
    public synchronized boolean hasFailed() {
        return failure != null;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            pending.clear();
            releaseView();
        }
        whenClosed.accept(this);
    }
}
