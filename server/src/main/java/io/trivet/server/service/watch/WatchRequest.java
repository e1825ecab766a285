package io.trivet.server.service.watch;

import io.trivet.statemachine.command.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * What a client wants to hear of.
 *
 * @param start where to begin
 * @param revision the first revision, or the last one that the client knows; 0 where the start says it all
 * @param withState whether to tell first what exists: where nothing else is said, or the changes behind the last revision that the
 *     client knows are compacted
 * @param until the last revision; {@link #NOW} for the newest when the watch begins
 * @param resumption null if every compaction of its next revision ends the watch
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
     * @param first 0 to begin with what comes next
     */
    public static WatchRequest resumable(KeyRange range, long first, boolean needsPrevious) {
        Start start = first == 0 ? Start.NOW : Start.AT_ANY;
        return new WatchRequest(
                WatchedKeys.of(range), start, first, false, Long.MAX_VALUE, new Resumption(range, needsPrevious));
    }

    /**
     * Lets a watch pass the revisions that retention has compacted, if it provably misses nothing.
     *
     * @param range its keys
     * @param needsPrevious whether its client wants the record that each change has replaced
     */
    public record Resumption(KeyRange range, boolean needsPrevious) {}

    /** Where a watch begins. */
    public enum Start {
        /** With what comes next. */
        NOW,
        /** With the oldest changes that there are. */
        OLDEST,
        /** With a revision. */
        AT,
        /** With a revision, which may be long in coming. */
        AT_ANY,
        /** With the one behind the last that the client knows. */
        BEHIND
    }
}
