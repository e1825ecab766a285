package io.trivet.server.http.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.Event;
import io.trivet.etcd.Event.EventType;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchCreateRequest.FilterType;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.etcd.rpc.MessageStream;
import io.trivet.server.service.watch.ChangeSet;
import io.trivet.server.service.watch.Watch;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.RecordFields;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a {@link WatchCall}, whose changes it turns into etcd's events. It keeps no events between two calls. A
 * revision must arrive in one message, so a long one is measured first, and then sent in parts as it is read again.
 * Used on the call's thread.
 */
final class WatchEvents {
    /**
     * A lagging client gets short revisions in batches of up to this size: some clients accept at most 4 MiB in a
     * message. A client that keeps up gets each revision in its own message, as from etcd.
     */
    private static final int MESSAGE_BYTES = 1 << 20;

    /** The limit on the events of one message. Protobuf allows 2 GiB, including the other fields. */
    private static final long MAX_EVENT_BYTES = Integer.MAX_VALUE - (1 << 10);

    private final long id;
    private final WatchCreateRequest createRequest;
    private final ResponseHeaders headers;
    private final Watch watch;

    private final MessageStream<?> stream;

    /** The latest revision that is read in parts, and the length of its events. */
    private long longRevision;

    private CompletableFuture<Long> length = CompletableFuture.completedFuture(0L);

    /** How many bytes of those events are still to be sent after the first part. */
    private long left;

    private boolean awaitsMemory;

    /** The last revision that the client was sent. It resumes the watch after this one at another node. */
    private long lastSent;

    private boolean hasSentInInterval;

    /** @param watch is closed with this object */
    WatchEvents(
            long id, WatchCreateRequest createRequest, ResponseHeaders headers, Watch watch, MessageStream<?> stream) {
        this.stream = stream;
        this.id = id;
        this.createRequest = createRequest;
        this.headers = headers;
        this.watch = watch;
        this.lastSent = createRequest.getStartRevision() == 0 ? watch.revision() : createRequest.getStartRevision() - 1;
    }

    long id() {
        return id;
    }

    /** The newest revision when the watch began. */
    long revision() {
        return watch.revision();
    }

    /** Whether the next message of the whole call must come from this watch. */
    boolean isInParts() {
        return left > 0;
    }

    /** See {@link WatchCall#rest}. */
    long rest() {
        return isInParts() && !isFragmented() ? left : 0;
    }

    private boolean isFragmented() {
        return createRequest.getFragment() && length.join() > MESSAGE_BYTES;
    }

    /** Whether {@link #next} has just returned null for lack of memory. The stream is then woken, and not {@code ready}. */
    boolean awaitsMemory() {
        return awaitsMemory;
    }

    /**
     * The next message; null when there is nothing yet.
     *
     * @param ready as in {@link Watch#poll}
     * @throws FailureException when the watch has failed
     */
    @Nullable WatchResponse next(Runnable ready) {
        List<Event> events = new ArrayList<>();
        int bytes = 0;
        long revision = 0;
        awaitsMemory = false;
        while (bytes == 0 || (watch.isBehind() && revision != longRevision)) {
            int before = bytes;
            Watch.Message next = watch.poll(ready, (set, more) -> admits(set, before, more, ready));
            if (next == null) {
                break;
            } else if (next instanceof Watch.Changes changes) {
                for (KeyChange change : changes.changes()) {
                    int added = addEvents(change, events::add);
                    bytes += added;
                    revision = added > 0 ? change.revision() : revision;
                }
            }
        }
        if (isInParts() && (bytes == 0 ? watch.reached() >= longRevision : revision != longRevision)) {
            throw changed();
        }
        return bytes == 0 ? null : message(events, revision);
    }

    /** @param before how many bytes the message has already */
    private boolean admits(ChangeSet set, int before, int bytes, Runnable ready) {
        if (before > 0) {
            return !set.more()
                    && before + bytes <= MESSAGE_BYTES
                    && stream.sender().hasRoom(before + bytes);
        } else if (set.more() && set.revision() != longRevision && !isInParts()) {
            longRevision = set.revision();
            length = watch.measure(longRevision, this::bytesInStream);
            length.thenRun(ready);
            return false;
        }
        boolean isMeasured = length.isDone();
        if (isMeasured && length.join() > MAX_EVENT_BYTES && !isFragmented()) {
            // The client lists again. After any other error it would resume the watch at this revision for ever.
            throw new FailureException(new Failure.Compacted(longRevision, "its events do not fit into a message"));
        }
        awaitsMemory = isMeasured && !stream.sender().reserve(bytes);
        return isMeasured && !awaitsMemory;
    }

    private WatchResponse message(List<Event> events, long revision) {
        WatchResponse.Builder message = WatchResponse.newBuilder().addAllEvents(events);
        if (rest() == 0) {
            message.setHeader(headers.at(revision)).setWatchId(id);
        }
        if (revision == longRevision) {
            long bytes = bytesInStream(events);
            long unsent = isInParts() ? left : lastSent < revision ? length.join() : 0;
            if (bytes > unsent) {
                throw changed();
            }
            left = unsent - bytes;
            message.setFragment(isInParts() && isFragmented());
        }
        lastSent = Math.max(lastSent, isInParts() ? revision - 1 : revision);
        hasSentInInterval = true;
        return message.build();
    }

    private long bytesInStream(KeyChange change) {
        List<Event> events = new ArrayList<>();
        addEvents(change, events::add);
        return bytesInStream(events);
    }

    private long bytesInStream(List<Event> events) {
        return events.stream().mapToLong(stream::elementBytes).sum();
    }

    /**
     * The error for a revision whose size has changed, which can happen because a lock can move to another lease
     * without a new revision. The client resumes the watch.
     */
    private static IllegalStateException changed() {
        return new IllegalStateException("the events of a revision do not have the length that was measured");
    }

    /** Passes on the events of a change, and returns their size in a message. May be called on any thread. */
    private int addEvents(KeyChange change, Consumer<Event> events) {
        if (!watch.keys().contains(change.key())) {
            return 0;
        }
        int bytes = 0;
        boolean isRecreated = change.kind() == Kind.RECREATE;
        boolean isDeleted = isRecreated || !change.kind().leavesRecord();
        if (isDeleted && change.hasPrevious() && !createRequest.getFiltersList().contains(FilterType.NODELETE)) {
            KeyValue gone = KeyValue.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(change.key()))
                    .setModRevision(change.revision())
                    .build();
            bytes += add(change, Event.newBuilder().setType(EventType.DELETE).setKv(gone), true, events);
        }
        RecordFields record = createRequest.getFiltersList().contains(FilterType.NOPUT) ? null : change.fields();
        if (record != null) {
            bytes += add(change, Event.newBuilder().setKv(KeyValues.of(change.key(), record)), !isRecreated, events);
        }
        return bytes;
    }

    /** @param follows whether the change's previous record is also the event's previous record */
    private int add(KeyChange change, Event.Builder event, boolean follows, Consumer<Event> events) {
        RecordFields before = follows && createRequest.getPrevKv() ? change.previousFields() : null;
        if (before != null) {
            event.setPrevKv(KeyValues.of(change.key(), before));
        }
        Event whole = event.build();
        events.accept(whole);
        return CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, whole);
    }

    /** Whether the client was sent everything up to a revision, and the watch starts no later than that revision. */
    boolean hasSent(long revision) {
        return !isInParts()
                && revision >= Math.max(watch.revision(), createRequest.getStartRevision())
                && watch.reached() >= revision;
    }

    /** Records that the client is being sent a progress notification. */
    void progressSent(long revision) {
        lastSent = revision;
    }

    /** Whether the client has asked for progress notifications, and was sent no change in this interval. */
    boolean wantsProgress() {
        return createRequest.getProgressNotify() && !hasSentInInterval;
    }

    void beginInterval() {
        hasSentInInterval = false;
    }

    void close() {
        left = 0;
        watch.close();
    }
}
