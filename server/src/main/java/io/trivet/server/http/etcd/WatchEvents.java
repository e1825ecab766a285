package io.trivet.server.http.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.Event;
import io.trivet.etcd.Event.EventType;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchCreateRequest.FilterType;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.watch.Watch;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.KeyRecord;
import org.jspecify.annotations.Nullable;

/** One watch of a {@link WatchCall}, and what it tells as etcd's events. Used on the call's thread. */
final class WatchEvents {
    /**
     * A client that is behind gets short revisions together, up to so many bytes: some take 4 MiB in a message. One that keeps up gets each in a
     * message of its own, as from etcd.
     */
    private static final int MESSAGE_BYTES = 1 << 20;

    /** A revision comes in one message, unless the client takes fragments; so much of it may be in memory. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final long id;
    private final WatchCreateRequest asked;
    private final AnswerHeaders headers;
    private final Watch watch;

    /** The events that are to be sent next, and the bytes that they have. */
    private WatchResponse.Builder message = WatchResponse.newBuilder();

    private int bytes;

    /** The revision of which only a part was added to this object; 0 when there is none. */
    private long incomplete;

    /** The latest revision whose events are in {@link #message}, or were sent. */
    private long latest;

    /** Whether the client has got only a part of a revision. */
    private boolean isInParts;

    /** The last revision of which the client has heard, behind which it begins the watch anew elsewhere. */
    private long heard;

    private boolean hasToldInInterval;

    /** @param watch is closed with this object */
    WatchEvents(long id, WatchCreateRequest asked, AnswerHeaders headers, Watch watch) {
        this.id = id;
        this.asked = asked;
        this.headers = headers;
        this.watch = watch;
        this.heard = asked.getStartRevision() == 0 ? watch.revision() : asked.getStartRevision() - 1;
    }

    long id() {
        return id;
    }

    /** The newest revision when the watch began. */
    long revision() {
        return watch.revision();
    }

    /** Whether the next message of the whole call must be one of this watch. */
    boolean isInParts() {
        return isInParts;
    }

    /** The last revision of which the client has heard. */
    long heard() {
        return heard;
    }

    /**
     * The next message; null when there is nothing yet.
     *
     * @param ready as in {@link Watch#poll}
     * @throws io.trivet.server.failure.FailureException when the watch has ended
     */
    @Nullable WatchResponse next(Runnable ready) {
        while (true) {
            if (incomplete > 0) {
                if (bytes >= MESSAGE_BYTES && asked.getFragment()) {
                    return taken(true);
                }
            } else if (isInParts || (bytes > 0 && (!watch.isBehind() || bytes + watch.nextBytes() > MESSAGE_BYTES))) {
                return taken(false);
            }
            Watch.Message next = watch.poll(ready);
            if (next instanceof Watch.Changes changes) {
                changes.changes().forEach(this::add);
                incomplete = changes.set().more() ? changes.set().revision() : 0;
                if (bytes > MAX_BYTES) {
                    throw tooLong(changes.set().revision());
                }
            } else if (next == null) {
                if (incomplete > 0 && watch.reached() >= incomplete) { // the rest of it is about other keys
                    incomplete = 0;
                }
                return incomplete == 0 && (bytes > 0 || isInParts) ? taken(false) : null;
            }
        }
    }

    /** The client lists anew, as it does when the past is forgotten. */
    private static FailureException tooLong(long revision) {
        return new FailureException(new Failure.Compacted(
                revision, "the changes of revision " + revision + " are too long for one message"));
    }

    private WatchResponse taken(boolean isFragment) {
        WatchResponse taken = message.setHeader(headers.at(latest))
                .setWatchId(id)
                .setFragment(isFragment)
                .build();
        message = WatchResponse.newBuilder();
        bytes = 0;
        isInParts = isFragment;
        heard = Math.max(heard, isFragment ? latest - 1 : latest);
        hasToldInInterval = true;
        return taken;
    }

    private void add(KeyChange change) {
        if (!watch.keys().contains(change.key())) {
            return;
        }
        boolean isRecreated = change.kind() == Kind.RECREATE;
        boolean isDeleted = isRecreated || !change.kind().leavesRecord();
        if (isDeleted && change.hasPrevious() && !asked.getFiltersList().contains(FilterType.NODELETE)) {
            KeyValue gone = KeyValue.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(change.key()))
                    .setModRevision(change.revision())
                    .build();
            add(change, Event.newBuilder().setType(EventType.DELETE).setKv(gone), true);
        }
        KeyRecord record = asked.getFiltersList().contains(FilterType.NOPUT) ? null : change.record();
        if (record != null) {
            add(change, Event.newBuilder().setKv(KeyValues.of(change.key(), record)), !isRecreated);
        }
    }

    /** @param follows whether the record from before the change is the one from before the event */
    private void add(KeyChange change, Event.Builder event, boolean follows) {
        KeyRecord before = follows && asked.getPrevKv() ? change.previous() : null;
        if (before != null) {
            event.setPrevKv(KeyValues.of(change.key(), before));
        }
        Event whole = event.build();
        message.addEvents(whole);
        bytes += whole.getSerializedSize();
        latest = change.revision();
    }

    /** Whether the client has heard everything up to a revision, with which the watch had begun by then. */
    boolean hasTold(long revision) {
        return bytes == 0
                && incomplete == 0
                && revision >= Math.max(watch.revision(), asked.getStartRevision())
                && watch.reached() >= revision;
    }

    /** Says that the client hears now how far the watch is. */
    void tellProgress(long revision) {
        heard = revision;
    }

    /** Whether the client wants to know how far the watch is, as it has heard of no change in this interval. */
    boolean wantsProgress() {
        return asked.getProgressNotify() && !hasToldInInterval;
    }

    void beginInterval() {
        hasToldInInterval = false;
    }

    void close() {
        isInParts = false;
        watch.close();
    }
}
