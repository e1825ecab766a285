package io.trivet.server.raft.write;

import java.util.ArrayList;
import java.util.List;

/**
 * The batches that leave a {@link WriteQueue} together. There are several if some writes need an entry of their own; the
 * entries then still share messages and syncs. The queue's lock guards it.
 */
final class Flight {
    final SendWindow window;
    final long sentAt;
    final List<Batch> batches = new ArrayList<>();

    /** How many of the batches have ended. */
    int ended;

    boolean hasFailed;

    /** How many writes were in this flight or waited, when its first batch ended. */
    int writers;

    Flight(SendWindow window, long sentAt) {
        this.window = window;
        this.sentAt = sentAt;
    }
}
