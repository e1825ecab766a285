package io.trivet.server.migrate;

import io.trivet.etcd.Event;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.migrate.CallException.Kind;
import io.trivet.server.text.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One watch of all keys, and the revisions that it has received. A thread of its own reads them at once: what a client leaves unread, etcd
 * later loads in one piece. If too much piles up here, the watch is given up. The lock guards all fields that change.
 */
final class Watch implements AutoCloseable {
    private static final long MAX_HELD_BYTES = 64 << 20;

    /** About what the objects of an event take beside its record. */
    private static final int EVENT_BYTES = 128;

    /** How long etcd may take for what it is known to have. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Connection.Responses<WatchResponse> responses;
    private final NavigableMap<Long, List<Event>> held = new TreeMap<>();
    private long heldBytes;
    private long first;
    private long received;
    private @Nullable CallException failure;

    Watch(Connection.Responses<WatchResponse> responses, long firstRevision) {
        this.responses = responses;
        this.first = firstRevision;
        this.received = firstRevision - 1;
        Thread reader = new Thread(this::read, "etcd-watch");
        reader.setDaemon(true);
        reader.start();
    }

    /** Drops the revisions before one. Returns false if it takes a new watch to get that one. */
    synchronized boolean keepFrom(long revision) {
        // Unless the connection is at fault, a new watch would fail at the same revision.
        if (revision < first
                || (failure != null && revision > received + (failure.kind() == Kind.UNAVAILABLE ? 0 : 1))) {
            return false;
        }
        first = revision;
        Collection<List<Event>> dropped = held.headMap(first).values();
        heldBytes -=
                dropped.stream().flatMap(List::stream).mapToLong(Watch::bytes).sum();
        dropped.clear();
        return true;
    }

    /** The events of a revision that etcd is known to have. */
    List<Event> take(long revision) throws CallException, InterruptedException {
        List<Event> events = poll(revision, TIMEOUT);
        if (events.isEmpty()) {
            throw responses.lost("revision " + revision + " does not come");
        }
        return events;
    }

    /**
     * The events of a revision; none if it does not come in time.
     *
     * @throws CallException with {@link Kind#COMPACTED} or {@link Kind#TOO_LARGE} when it cannot come
     */
    synchronized List<Event> poll(long revision, Duration wait) throws CallException, InterruptedException {
        long end = System.nanoTime() + wait.toNanos();
        for (long left = wait.toNanos();
                received < revision && failure == null && left > 0;
                left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        List<Event> events = held.get(revision);
        if (events != null) {
            return events;
        } else if (failure != null) {
            throw failure.kind() == Kind.UNAVAILABLE ? responses.lost(String.valueOf(failure.getMessage())) : failure;
        } else if (received >= revision) {
            throw new CallException(Kind.COMPACTED, "etcd has left out revision " + revision);
        }
        return List.of();
    }

    private void read() {
        try {
            while (true) {
                receive(responses.take());
            }
        } catch (CallException e) {
            fail(e);
        } catch (InterruptedException e) {
            fail(new CallException(Kind.UNAVAILABLE, "the watch was interrupted"));
        }
    }

    /** A response has whole revisions. */
    private synchronized void receive(WatchResponse response) throws CallException {
        if (response.getCompactRevision() != 0) {
            throw new CallException(Kind.COMPACTED, "etcd has compacted revision " + (received + 1));
        } else if (response.getCanceled()) {
            throw new CallException(
                    Kind.UNAVAILABLE, "it cancelled the watch: " + Text.line(response.getCancelReason()));
        }
        for (Event event : response.getEventsList()) {
            received = event.getKv().getModRevision();
            if (received >= first) {
                held.computeIfAbsent(received, revision -> new ArrayList<>()).add(event);
                heldBytes += bytes(event);
            }
        }
        if (heldBytes > MAX_HELD_BYTES) {
            held.clear();
            failure = new CallException(Kind.TOO_LARGE, "etcd writes faster than the cluster follows");
            throw failure;
        }
        notifyAll();
    }

    private static long bytes(Event event) {
        return EVENT_BYTES + (long) Steps.bytes(event.getKv());
    }

    private synchronized void fail(CallException cause) {
        if (failure == null) {
            failure = cause.kind() == Kind.TOO_LARGE
                    ? new CallException(
                            Kind.TOO_LARGE, "etcd sends too much at once, from revision " + (received + 1) + " on")
                    : cause;
        }
        close();
        notifyAll();
    }

    @Override
    public synchronized void close() {
        responses.close();
    }
}
