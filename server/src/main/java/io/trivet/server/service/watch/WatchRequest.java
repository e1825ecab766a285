package io.trivet.server.service.watch;

import io.trivet.statemachine.command.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a client wants to watch.
 *
 * @param start where to begin
 * @param revision the first revision, or the last one that the client knows; 0 if {@code start} needs none
 * @param withState whether to send the existing records first: if the watch starts now, or the changes after the
 *     client's last known revision are compacted or of another incarnation
 * @param until the last revision; {@link #NOW} for the newest when the watch begins
 * @param resumption null if any compaction of its next revision fails the watch
 */
public record WatchRequest(
        WatchedKeys keys,
        Start start,
        long revision,
        boolean withState,
        long until,
        @Nullable Resumption resumption) {
    /** Stands for the newest revision when the watch begins. */
    public static final long NOW = 0;

    /** Creates the request of a client that regularly receives its watch's progress. */
    public WatchRequest(WatchedKeys keys, Start start, long revision, boolean withState, long until) {
        this(keys, start, revision, withState, until, null);
    }

    /**
     * Returns the request of a client that receives only changes, as etcd's do, and so may know only a very old revision.
     *
     * @param first 0 to begin with the next change
     */
    public static WatchRequest resumable(KeyRange range, long first, boolean needsPrevious) {
        Start start = first == 0 ? Start.NOW : Start.AT_ANY;
        return new WatchRequest(
                WatchedKeys.of(range), start, first, false, Long.MAX_VALUE, new Resumption(range, needsPrevious));
    }

    /**
     * Lets a watch skip the revisions that retention has compacted, if it provably misses nothing.
     *
     * @param range its keys
     * @param needsPrevious whether its client wants the record that each change has replaced
     */
    public record Resumption(KeyRange range, boolean needsPrevious) {}

    /** Where a watch begins. */
    public enum Start {
        /** At the next change. */
        NOW,
        /** At the oldest retained change. */
        OLDEST,
        /** At a given revision. */
        AT,
        /** At a given revision, which may be far in the future. */
        AT_ANY,
        /** After the last revision that the client knows. */
        BEHIND,
        /** After a revision of another cluster incarnation, which says nothing about this one's. */
        FOREIGN
    }
}
