package io.trivet.server.archive.replay;

import org.jspecify.annotations.Nullable;

/**
 * The history that the operator has chosen.
 *
 * @param timeline a timeline ID, or a substring of exactly one; null if none was chosen
 * @param ignoresFork whether to read that timeline's objects after its fork, whichever cluster has written them
 */
public record TimelineChoice(@Nullable String timeline, boolean ignoresFork) {
    public static final TimelineChoice NONE = new TimelineChoice(null, false);
}
