package io.trivet.server.archive.replay;

import org.jspecify.annotations.Nullable;

/**
 * The history that the operator has chosen.
 *
 * @param timeline a timeline ID, or a substring of exactly one; null if none was chosen
 * @param ignoresFork whether to read that timeline's objects after its fork, whichever cluster has written them
 */
public record Choice(@Nullable String timeline, boolean ignoresFork) {
    public static final Choice NONE = new Choice(null, false);
}
