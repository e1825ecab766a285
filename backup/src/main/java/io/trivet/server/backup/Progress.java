package io.trivet.server.backup;

import java.util.function.LongConsumer;

/** Learns how far the work on a backup is. It has several passes, each of which takes time in proportion to the backup's size. */
@FunctionalInterface
public interface Progress {
    Progress NONE = pass -> bytes -> {};

    /**
     * Begins a pass, which ends the one before.
     *
     * @param pass what happens to the bytes, in the past tense
     * @return receives how many bytes are done so far, on one thread at a time
     */
    LongConsumer begin(String pass);
}
