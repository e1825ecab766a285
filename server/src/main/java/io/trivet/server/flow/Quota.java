package io.trivet.server.flow;

import io.trivet.server.config.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts bytes against a limit, for users that cannot wait for memory. Thread-safe. */
public final class Quota {
    private final LongSupplier limit;

    /** Whether nothing is spare, whatever is counted. */
    private final BooleanSupplier isHeapFull;

    private final AtomicLong used = new AtomicLong();

    /** The quota of which this is a {@link #part}; null if it is a whole one. */
    private final @Nullable Quota whole;

    public Quota(long limit) {
        this(() -> limit, () -> false);
    }

    Quota(LongSupplier limit, BooleanSupplier isHeapFull) {
        this(limit, isHeapFull, null);
    }

    private Quota(LongSupplier limit, BooleanSupplier isHeapFull, @Nullable Quota whole) {
        this.limit = limit;
        this.isHeapFull = isHeapFull;
        this.whole = whole;
    }

    /** Returns a quota that takes from this one, and counts only what one user has taken. */
    Quota part() {
        return new Quota(limit, isHeapFull, this);
    }

    public long used() {
        return used.get();
    }

    long limit() {
        return limit.getAsLong();
    }

    /** Takes bytes if they are free. */
    public boolean tryTake(long bytes) {
        return tryTake(bytes, limit());
    }

    /** Takes bytes if that leaves the reserve free. */
    public boolean tryTakeSpare(long bytes) {
        return !isHeapFull.getAsBoolean() && tryTake(bytes, limit() - limit() / MemoryBudget.RESERVE_DIVISOR);
    }

    private boolean tryTake(long bytes, long max) {
        if (whole == null) {
            return used.getAndUpdate(now -> now + bytes <= max ? now + bytes : now) + bytes <= max;
        }
        boolean fits = whole.tryTake(bytes, max);
        used.addAndGet(fits ? bytes : 0);
        return fits;
    }

    /** Takes bytes, even above the limit. */
    public void take(long bytes) {
        used.addAndGet(bytes);
        if (whole != null) {
            whole.take(bytes);
        }
    }

    public void release(long bytes) {
        take(-bytes);
    }
}
