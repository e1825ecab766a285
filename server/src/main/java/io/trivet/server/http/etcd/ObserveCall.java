package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaderResponse;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.LeaderNeed;
import io.trivet.server.http.etcd.rpc.MessageStream;
import io.trivet.server.http.etcd.rpc.PendingMemory;
import io.trivet.server.http.etcd.rpc.StreamedCall;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.WatchRequest;
import io.trivet.server.service.watch.WatchService;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * {@code v3electionpb.Election/Observe}: reports the current leader, and each change of it. Of changes in quick
 * succession it reports only the last.
 */
final class ObserveCall implements StreamedCall<LeaderRequest> {
    /** The delay before a read is retried that failed because the cluster had no Raft leader. */
    private static final Duration RETRY = Duration.ofMillis(500);

    private final Request request;
    private final ElectionCalls elections;
    private final WatchService watches;
    private final MessageStream<LeaderRequest> stream;

    /** Counts the name and its range until the watch does. */
    private final PendingMemory memory;

    /** Null unless the client requires a leader. */
    private final @Nullable Duration leaderTimeout;

    private @Nullable LeaderRequest asked;
    private @Nullable Watch watch;
    private @Nullable LeaderResponse next;

    /** The mod revision of the record that was sent last. */
    private long lastSentRevision;

    /** Whether a message was dropped for lack of memory. It is read again once there is some. */
    private boolean wasDropped;

    private boolean isReading;
    private boolean isClosed;

    ObserveCall(
            Request request,
            ElectionCalls elections,
            WatchService watches,
            MessageStream<LeaderRequest> stream,
            Duration leaderTimeout) {
        this.leaderTimeout = LeaderNeed.isRequested(request) ? leaderTimeout : null;
        this.request = request;
        this.elections = elections;
        this.watches = watches;
        this.stream = stream;
        this.memory = new PendingMemory(request.lastingMemory());
    }

    @Override
    public void received(LeaderRequest message) {
        if (asked != null) {
            return;
        }
        memory.take(2 * message.getName().size());
        asked = message;
        KeyRange keys = KeyQueue.keys(message.getName().toByteArray());
        request.authorization().require(Access.READ, keys);
        WatchRequest changes = WatchRequest.resumable(keys, 0, false);
        watches.openHere(
                        changes,
                        WatchCall.watcher(request, keys, true),
                        leaderTimeout,
                        watches.here(request.executor()))
                .whenComplete((opened, failure) -> stream.execute(() -> begin(opened, failure)));
    }

    private void begin(@Nullable Watch opened, @Nullable Throwable failure) {
        memory.close();
        if (failure != null) {
            stream.end(EtcdErrors.forNextNode(EtcdErrors.status(failure, true)));
        } else if (isClosed && opened != null) {
            opened.close();
        } else {
            watch = opened;
            read();
        }
    }

    /** Reads the current leader, as something has changed. */
    private void read() {
        LeaderRequest of = asked;
        if (isReading || isClosed || of == null) {
            return;
        }
        isReading = true;
        elections
                .current(request, of.getName())
                .whenComplete((leader, failure) -> stream.execute(() -> {
                    isReading = false;
                    if (failure != null && FailureException.isForLackOfLeader(failure)) {
                        stream.after(RETRY, this::read);
                    } else if (failure != null) {
                        stream.end(EtcdErrors.status(failure, true));
                    } else if (!mayStillRead(of)) {
                        stream.end(EtcdErrors.status(FailureException.tokenInvalidated(), true));
                    } else if (leader != null && leader.getKv().getModRevision() != lastSentRevision) {
                        next = leader;
                    }
                    stream.wake();
                }));
    }

    private boolean mayStillRead(LeaderRequest of) {
        return request.authorization().mayStillRead(KeyQueue.keys(of.getName().toByteArray()));
    }

    @Override
    public @Nullable Message next() {
        LeaderResponse taken = next;
        next = null;
        if (taken != null && stream.sender().reserve(taken.getSerializedSize())) {
            lastSentRevision = taken.getKv().getModRevision();
            return taken;
        } else if (taken != null) {
            wasDropped = true;
        } else if (wasDropped ? !stream.sender().awaitsMemory() : !isReading && watch != null && hasChanged(watch)) {
            wasDropped = false;
            read();
        }
        return null;
    }

    private boolean hasChanged(Watch changes) {
        boolean hasChanged = false;
        try {
            for (Watch.Message one = changes.poll(stream::wake); one != null; one = changes.poll(stream::wake)) {
                hasChanged |= one instanceof Watch.Changes;
            }
        } catch (FailureException e) {
            stream.end(EtcdErrors.status(e, true));
        }
        return hasChanged;
    }

    @Override
    public void closed() {
        isClosed = true;
        memory.close();
        if (watch != null) {
            watch.close();
        }
    }
}
