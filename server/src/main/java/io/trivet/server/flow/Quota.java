package io.trivet.server.flow;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Counts bytes against a limit, for users that cannot wait for memory. Thread-safe. */
public final class Quota {
    private final LongSupplier limit;
    private final AtomicLong used = new AtomicLong();

    public Quota(long limit) {
        this(() -> limit);
    }

    Quota(LongSupplier limit) {
        this.limit = limit;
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
        return tryTake(bytes, limit() - limit() / FlowLimits.RESERVE_DIVISOR);
    }

    private boolean tryTake(long bytes, long max) {
        return used.getAndUpdate(now -> now + bytes <= max ? now + bytes : now) + bytes <= max;
    }

    /** Takes bytes, even above the limit. */
    public void take(long bytes) {
        used.addAndGet(bytes);
    }

    public void release(long bytes) {
        take(-bytes);
    }
}
