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
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One client's view of the changes. It hears of them as fast as it asks by {@link #poll}. While it keeps up, {@link LiveChanges} adds each
 * new revision to what it has not polled yet; once that is too much, or forgotten, it goes on from the store, by {@link StoreReads}. So what
 * a slow client has not heard of yet takes no memory. Thread-safe; no method blocks.
 */
public final class Watch implements AutoCloseable {
    /** How many revisions wait for a client, at most: thousands of clients may be behind at once. */
    static final int MAX_PENDING = 256;

    /** What {@link #poll} returns. */
    public sealed interface Message {}

    /** The client has to forget what it knows, because the changes since then are compacted. */
    public record Reset() implements Message {}

    /** Changes behind this revision follow. */
    public record Begun(long revision) implements Message {}

    /** Records that existed at the revision at which the watch began; they look like changes that have put them. */
    public record State(long revision, List<KeyChange> records) implements Message {}

    /** The whole state was told; changes behind this revision follow. */
    public record Synced(long revision) implements Message {}

    /** Changes of one revision, some of which others watch. */
    public record Changes(ChangeSet set, List<KeyChange> changes) implements Message {}

    /** All changes that were asked for have been told, up to this revision. */
    public record WatchEnd(long revision) implements Message {}

    private enum Phase {
        /** Hears of new revisions as they come. */
        LIVE,
        /** Goes on from its position, once all is polled. */
        BEHIND,
        /** Waits for what is read from there. */
        READING
    }

    private final long number;
    private final WatchRequest request;
    private final WatchStart start;
    private final LiveChanges live;
    private final StoreReads reads;
    private final Consumer<Watch> whenClosed;
    private Runnable ready = () -> {};

    /** What to tell before everything else. */
    private @Nullable Message greeting;

    private final Deque<ChangeSet> pending = new ArrayDeque<>(1);
    private Phase phase = Phase.BEHIND;
    private ChangePosition position;
    private long first;

    /** The last revision that the client has heard of. */
    private long lastTold;

    private long partlyTold;

    /** Of the revision that comes in parts, until the client has all of them. */
    private RevisionViews.@Nullable View view;

    /** Whether what comes next has happened before the client had caught up. */
    private boolean isBehind;

    /** How many of the pending sets the client still has to get until it has caught up. */
    private int backlog;

    /** What is left to list of the first state; null once that is told. */
    private @Nullable List<KeyRange> unlisted;

    private @Nullable ChangeSet page;
    private List<KeyRange> behindPage = List.of();
    private boolean listing;

    /** Whether the client has heard of everything and waits for more. */
    private boolean waits;

    private @Nullable FailureException failure;
    private boolean closed;

    /** @param number which no other watch has */
    Watch(
            long number,
            WatchRequest request,
            WatchStart start,
            LiveChanges live,
            StoreReads reads,
            Consumer<Watch> whenClosed) {
        this.number = number;
        this.request = request;
        this.start = start;
        this.first = start.first();
        this.isBehind = first <= start.newest();
        this.position = new ChangePosition(first, 0);
        this.lastTold = first - 1;
        if (start.isReset()) {
            greeting = new Reset();
        } else if (request.start() == Start.NOW && !request.withState()) {
            greeting = new Begun(start.newest());
        }
        if (start.withState()) {
            unlisted = start.newest() == 0 ? List.of() : request.keys().ranges();
        }
        this.live = live;
        this.reads = reads;
        this.whenClosed = whenClosed;
    }

    /** Sets of watches have the same order each time that a simulation is repeated. */
    @Override
    public int hashCode() {
        return Long.hashCode(number);
    }

    /** The last revision that it tells of. */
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

    /** Decides whether a client takes records now. Called with the watch's lock held; must not block. */
    @FunctionalInterface
    public interface Gate {
        /** @param bytes how many the changes of the watched keys have, about */
        boolean admits(ChangeSet set, int bytes);
    }

    /**
     * Adds up the sizes of one revision's changes of the watched keys, on another thread. If they cannot be read, the watch fails, and the result
     * never comes.
     */
    public CompletableFuture<Long> measure(long revision, ToLongFunction<KeyChange> size) {
        return reads.sizes().measure(this, revision, size);
    }

    /**
     * What the client is to hear next; null when there is nothing yet.
     *
     * @param whenReady called once there is something after there was nothing, and when the watch fails; must not block
     * @throws FailureException when the watch has ended, because the next changes are compacted or the node cannot serve it any more
     */
    public @Nullable Message poll(Runnable whenReady) {
        return poll(whenReady, (set, bytes) -> true);
    }

    /** The same, but also null if the gate does not admit what comes next. The caller then polls again by itself. */
    public synchronized @Nullable Message poll(Runnable whenReady, Gate gate) {
        ready = whenReady;
        Message next = greeting;
        greeting = null;
        if (failure != null) {
            throw failure;
        } else if (next != null) {
            return next;
        } else if (unlisted != null) {
            return pollState(unlisted, gate);
        }
        return pollChanges(gate);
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
                partlyTold = next.more() ? next.revision() : 0;
                lastTold = next.more() ? lastTold : next.revision();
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

    /** Whether the client has got the beginning of a revision, but not its end. */
    synchronized boolean hasPartOf(long revision) {
        return partlyTold == revision;
    }

    private @Nullable Message pollState(List<KeyRange> left, Gate gate) {
        ChangeSet next = page;
        List<KeyChange> records = next == null ? null : next.changes();
        if (next != null && records != null && !gate.admits(next, next.bytes())) {
            return null;
        }
        page = null;
        if (records != null) {
            unlisted = behindPage;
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

    /** Takes the next part of the state, or null when there was nothing in the ranges that were looked at. */
    synchronized void listed(@Nullable ChangeSet records, List<KeyRange> rest) {
        listing = false;
        page = records;
        behindPage = rest;
        if (records == null) {
            unlisted = rest;
        }
        wake();
    }

    /**
     * The revision up to which the client has heard of all changes; -1 until it knows the first state.
     */
    public synchronized long reached() {
        if (unlisted != null) {
            return -1;
        } else if (!pending.isEmpty()) {
            return lastTold;
        }
        long before = Math.max(lastTold, position.revision() - 1);
        return phase == Phase.LIVE ? Math.max(before, live.position()) : before;
    }

    synchronized ChangePosition position() {
        return position;
    }

    synchronized boolean isClosed() {
        return closed || failure != null;
    }

    /** Whether what comes next has happened before the client had caught up. */
    public synchronized boolean isBehind() {
        return isBehind;
    }

    private void read() {
        if (phase == Phase.BEHIND && pending.isEmpty() && waits) {
            phase = Phase.READING;
            live.join(this);
        }
    }

    /** Hears of new revisions from now on; first of those that have come since its position. */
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

    /** Says that it will not hear of this revision as those that are live do. */
    synchronized void missed(long next) {
        if (phase == Phase.LIVE) {
            phase = Phase.BEHIND;
            isBehind = true;
            position = new ChangePosition(Math.max(next, position.revision()), 0);
            read();
        }
    }

    /** Takes over the view of a revision whose first part it is about to get. */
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

    /** Takes what was read from its position up to the next. */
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

    /** How it may pass compacted revisions; null if it may not, as within a revision. */
    synchronized WatchRequest.@Nullable Resumption resumption() {
        return hasPartOf(position.revision()) ? null : request.resumption();
    }

    /** Says that the changes at its position are gone. A watch of the oldest ones goes on with those that are left. */
    synchronized void compacted(long compactedRevision) {
        if (request.start() == Start.OLDEST && position.equals(new ChangePosition(first, 0))) {
            first = compactedRevision + 1;
            position = new ChangePosition(first, 0);
            lastTold = compactedRevision;
            phase = Phase.BEHIND;
            read();
        } else {
            fail(WatchStart.compacted(position.revision(), compactedRevision));
        }
    }

    /** Ends it as compacted if its client relies on the records of this revision, which a migration has changed in place. */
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

    /** Whether the rest of what was polled is of no use any more. */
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
