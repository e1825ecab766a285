package io.trivet.server.cli.migrate;

import io.trivet.etcd.Event;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.cli.migrate.CallException.Kind;
import io.trivet.server.cli.records.Text;
import io.trivet.server.http.migration.MigrationCalls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A watch of etcd, a whole revision at a time. It holds one response, which has whole revisions. */
final class Changes implements AutoCloseable {
    /** A step has room for this beside the revisions that it has already. */
    private static final int MAX_REVISION_BYTES = MigrationCalls.MAX_STEP_BYTES - Mirror.STEP_BYTES - (1 << 20);

    /** How long etcd may take for what it is known to have. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Connection.Responses<WatchResponse> responses;
    private final Deque<Event> received = new ArrayDeque<>();
    private long revision;

    Changes(Connection.Responses<WatchResponse> responses, long firstRevision) {
        this.responses = responses;
        this.revision = firstRevision;
    }

    /** The next revision, which etcd is known to have. */
    List<Event> take() throws CallException, InterruptedException {
        List<Event> next = poll(PATIENCE);
        if (next.isEmpty()) {
            throw responses.lost("revision " + revision + " does not come");
        }
        return next;
    }

    /**
     * The events of the next revision; none if it does not come in time.
     *
     * @throws CallException with {@link Kind#COMPACTED} or {@link Kind#TOO_LARGE} when it cannot come
     */
    List<Event> poll(Duration wait) throws CallException, InterruptedException {
        while (received.isEmpty()) {
            if (!receive(wait)) {
                return List.of();
            }
        }
        List<Event> events = new ArrayList<>();
        while (!received.isEmpty() && received.getFirst().getKv().getModRevision() == revision) {
            events.add(received.removeFirst());
        }
        if (events.isEmpty()) {
            throw new CallException(Kind.COMPACTED, "etcd has left out revision " + revision);
        } else if (events.stream()
                        .mapToLong(event -> Mirror.bytes(event.getKv()))
                        .sum()
                > MAX_REVISION_BYTES) {
            throw new CallException(Kind.TOO_LARGE, "revision " + revision + " is too large for one step");
        }
        revision++;
        return events;
    }

    private boolean receive(Duration wait) throws CallException, InterruptedException {
        WatchResponse response;
        try {
            response = responses.next(wait);
        } catch (CallException e) {
            throw e.kind() == Kind.TOO_LARGE
                    ? new CallException(
                            Kind.TOO_LARGE, "etcd sends too much at once, from revision " + revision + " on")
                    : e;
        }
        if (response == null && responses.hasEnded()) {
            throw responses.lost("the watch has ended");
        } else if (response == null) {
            return false;
        } else if (response.getCompactRevision() != 0) {
            throw new CallException(Kind.COMPACTED, "etcd has compacted revision " + revision);
        } else if (response.getCanceled()) {
            throw responses.lost("it cancelled the watch: " + Text.line(response.getCancelReason()));
        }
        received.addAll(response.getEventsList());
        return true;
    }

    @Override
    public void close() {
        responses.close();
    }
}
