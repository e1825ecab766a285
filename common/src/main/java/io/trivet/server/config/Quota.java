package io.trivet.server.config;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts bytes against a limit. Thread-safe. */
public final class Quota {
    private final long limit;
    private final @Nullable Quota whole;
    private final AtomicLong used = new AtomicLong();

    public Quota(long limit) {
        this(limit, null);
    }

    private Quota(long limit, @Nullable Quota whole) {
        this.limit = limit;
        this.whole = whole;
    }

    /** A quota whose bytes count against this one too, and which leaves it a sixteenth. */
    Quota part(long bytes) {
        return new Quota(bytes, this);
    }

    public long limit() {
        return limit;
    }

    /** Negative above the limit. */
    public long free() {
        long own = limit - used.get();
        return whole == null ? own : Math.min(own, whole.free() - whole.limit / 16);
    }

    /** Whether so many more bytes would leave an eighth free. What lasts long asks this, so that there is always memory for what does not. */
    public boolean hasSpare(long bytes) {
        return free() - bytes >= limit / 8;
    }

    /** Takes bytes if they are free. */
    public synchronized boolean tryTake(long bytes) {
        boolean fits = bytes <= free();
        if (fits) {
            take(bytes);
        }
        return fits;
    }

    /** Takes bytes, also above the limit. */
    public void take(long bytes) {
        used.addAndGet(bytes);
        if (whole != null) {
            whole.take(bytes);
        }
    }

    public void giveBack(long bytes) {
        take(-bytes);
    }
}
