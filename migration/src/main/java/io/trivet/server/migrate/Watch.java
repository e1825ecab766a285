package io.trivet.server.migrate;

import io.trivet.etcd.Event;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.concurrent.Threads;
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
 * A watch of all keys, with a buffer of the revisions that it has received. Its own thread reads them immediately,
 * because etcd later loads in one piece whatever a client leaves unread. If the buffer exceeds its limit, the watch is
 * abandoned. The lock guards all mutable fields.
 */
final class Watch implements AutoCloseable {
    private static final long MAX_BUFFERED_BYTES = 64 << 20;

    /** The approximate heap overhead of an event, in addition to its record. */
    private static final int EVENT_BYTES = 128;

    /** How long etcd may take to send a revision that it is known to have. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Connection.Responses<WatchResponse> responses;
    private final NavigableMap<Long, List<Event>> buffered = new TreeMap<>();
    private long bufferedBytes;
    private long first;
    private long received;
    private @Nullable CallException failure;

    Watch(Connection.Responses<WatchResponse> responses, long firstRevision) {
        this.responses = responses;
        this.first = firstRevision;
        this.received = firstRevision - 1;
        Threads.named("etcd-watch").newThread(this::read).start();
    }

    /** Drops the revisions before this one. Returns false if getting this one requires a new watch. */
    synchronized boolean keepFrom(long revision) {
        // Unless the connection is at fault, a new watch would fail at the same revision.
        if (revision < first
                || (failure != null && revision > received + (failure.kind() == Kind.UNAVAILABLE ? 0 : 1))) {
            return false;
        }
        first = revision;
        Collection<List<Event>> dropped = buffered.headMap(first).values();
        bufferedBytes -=
                dropped.stream().flatMap(List::stream).mapToLong(Watch::bytes).sum();
        dropped.clear();
        return true;
    }

    /** Waits for the events of a revision that etcd is known to have. */
    List<Event> take(long revision) throws CallException, InterruptedException {
        List<Event> events = poll(revision, TIMEOUT);
        if (events.isEmpty()) {
            throw responses.lost("revision " + revision + " does not come");
        }
        return events;
    }

    /**
     * Returns the events of a revision, or an empty list if it does not arrive in time.
     *
     * @throws CallException with {@link Kind#COMPACTED} or {@link Kind#TOO_LARGE} when it can never arrive
     */
    synchronized List<Event> poll(long revision, Duration wait) throws CallException, InterruptedException {
        long end = System.nanoTime() + wait.toNanos();
        for (long left = wait.toNanos();
                received < revision && failure == null && left > 0;
                left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        List<Event> events = buffered.get(revision);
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

    /** Buffers the events of a response, which contains only whole revisions. */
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
                buffered.computeIfAbsent(received, revision -> new ArrayList<>())
                        .add(event);
                bufferedBytes += bytes(event);
            }
        }
        if (bufferedBytes > MAX_BUFFERED_BYTES) {
            buffered.clear();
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
