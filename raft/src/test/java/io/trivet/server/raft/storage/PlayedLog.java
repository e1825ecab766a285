package io.trivet.server.raft.storage;

import java.util.HashMap;
import java.util.Map;

/** A log that is as far as a test says. */
public final class PlayedLog implements LogState {
    public long writingNanos;
    public long term;
    public long commitIndex;
    public Runnable whenIndexIsRead = () -> {};
    public final Map<Long, Long> bytesAfter = new HashMap<>();

    @Override
    public long term() {
        return term;
    }

    @Override
    public long commitIndex() {
        whenIndexIsRead.run();
        return commitIndex;
    }

    @Override
    public long bytesAfter(long index) {
        return bytesAfter.getOrDefault(index, 0L);
    }

    @Override
    public long writingNanos() {
        return writingNanos;
    }
}
