package io.trivet.server.backup;

import java.util.function.LongConsumer;

/**
 * Receives the progress of work on a backup. The work has several passes, each of which takes time in proportion to the
 * backup's size.
 */
@FunctionalInterface
public interface Progress {
    Progress NONE = pass -> bytes -> {};

    /**
     * Begins a pass, and thereby completes the previous one.
     *
     * @param pass what happens to the bytes, in the past tense
     * @return a consumer of the number of bytes done so far, called, on one thread at a time
     */
    LongConsumer begin(String pass);
}
