package io.trivet.server.http.v1;

import com.google.common.primitives.Bytes;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.WatchFormat;
import io.trivet.server.service.watch.ChangeSet;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.Watch.Message;
import io.trivet.statemachine.changes.KeyChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns the output of a watch into the messages that its client receives. Used by one thread. */
final class WatchMessages {
    private static final byte[] NOTHING = {};

    private final Watch watch;
    private final WatchFormat format;
    private final long limit;
    private long revisions;

    /** The last id that the client was sent. */
    private long lastId;

    /** The revision of which the client has a part, without an id; 0 when there is none. */
    private long unfinished;

    /** Whether the next message is the id of the watch's position. */
    private boolean owesId;

    private boolean ended;

    /**
     * @param limit the number of revisions after which the watch stops
     * @param beginsWithId whether the first message is the id of the watch's position
     */
    WatchMessages(Watch watch, WatchFormat format, long limit, boolean beginsWithId) {
        this.watch = watch;
        this.format = format;
        this.limit = limit;
        this.lastId = watch.reached();
        this.owesId = beginsWithId;
    }

    /** Whether there are no further messages. */
    boolean hasEnded() {
        return ended;
    }

    /**
     * What to send next, which may be empty; null when there is nothing yet.
     *
     * @param ready as in {@link Watch#poll}
     */
    byte @Nullable [] next(Runnable ready, Watch.Gate gate) {
        if (owesId) {
            owesId = false;
            return format.progress(lastId);
        }
        try {
            Message message = watch.poll(ready, gate);
            return message == null ? rest() : of(message);
        } catch (FailureException e) {
            ended = true;
            boolean isForClient =
                    e.failure() instanceof Failure.Compacted || e.failure() instanceof Failure.Unauthenticated;
            return isForClient ? format.problem(e) : NOTHING;
        }
    }

    private byte[] of(Message message) {
        return switch (message) {
            case Watch.Changes changes -> changes(changes.set(), changes.changes());
            case Watch.State state -> format.state(state.revision(), state.records());
            case Watch.Synced synced -> {
                lastId = synced.revision();
                yield format.synced(lastId);
            }
            case Watch.Reset _ -> format.reset();
            case Watch.Begun begun -> format.progress(begun.revision());
            case Watch.WatchEnd end -> {
                byte[] last = unfinished > 0 ? finished() : NOTHING;
                ended = true;
                yield lastId >= end.revision() ? last : joined(last, format.progress(end.revision()));
            }
        };
    }

    private byte[] changes(ChangeSet set, List<KeyChange> all) {
        byte[] before = unfinished > 0 && unfinished < set.revision() ? finished() : NOTHING;
        List<KeyChange> mine = all.stream()
                .filter(change -> watch.keys().contains(change.key()))
                .toList();
        if (ended || (mine.isEmpty() && unfinished == 0)) {
            return before;
        }
        byte[] messages = mine.size() == all.size()
                ? set.encoded(format, () -> format.changes(set.revision(), all, set.more()))
                : format.changes(set.revision(), mine, set.more());
        if (set.more()) {
            unfinished = set.revision();
        } else {
            finish(set.revision());
        }
        return joined(before, messages);
    }

    /** The closing message of a revision sent in parts, if the rest of that revision is about other keys. */
    private byte @Nullable [] rest() {
        return unfinished > 0 && watch.reached() >= unfinished ? finished() : null;
    }

    private byte[] finished() {
        byte[] last = format.changes(unfinished, List.of(), false);
        finish(unfinished);
        return last;
    }

    private void finish(long revision) {
        unfinished = 0;
        lastId = revision;
        revisions++;
        ended |= revisions >= limit;
    }

    /** The progress message for a client that was sent nothing for a while. */
    byte[] progress() {
        long reached = watch.reached();
        if (reached < 0) {
            return format.keepAlive(watch.revision());
        } else if (unfinished > 0) {
            return format.changes(unfinished, List.of(), true);
        }
        lastId = Math.max(lastId, reached);
        return format.progress(lastId);
    }

    private static byte[] joined(byte[] one, byte[] other) {
        return one.length == 0 ? other : Bytes.concat(one, other);
    }
}
