package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of what clients are sending or have not read yet. When others need it, the oldest transfers of slow clients are cut off.
 * Thread-safe.
 */
public final class TransferMemory {
    /** What a client has at least, and for each so many bytes a second more. */
    public static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final long MIN_BYTES_PER_SECOND = 1 << 20;

    private final Scheduler scheduler;
    private final long limit;

    /** Those that wait for their clients, the oldest first. */
    private final Set<Share> waiting = new LinkedHashSet<>();

    private long used;

    /** @param limit in bytes */
    public TransferMemory(Scheduler scheduler, long limit) {
        this.scheduler = scheduler;
        this.limit = limit;
    }

    /**
     * Takes memory for a transfer that now waits for its client.
     *
     * @param cutOff ends the transfer, later and on another thread
     * @return null if others have too much of it
     */
    public synchronized @Nullable Share tryTake(long bytes, Runnable cutOff) {
        if (!isFree(bytes)) {
            cutOffSlow(bytes);
        }
        if (!isFree(bytes)) {
            return null;
        }
        used += bytes;
        Share share = new Share(bytes, cutOff, scheduler.nanoTime());
        waiting.add(share);
        return share;
    }

    /** One that is larger than the limit has its turn when it is alone. */
    private boolean isFree(long bytes) {
        return used == 0 || used + bytes <= limit;
    }

    private void cutOffSlow(long bytes) {
        long now = scheduler.nanoTime();
        Iterator<Share> oldest = waiting.iterator();
        while (!isFree(bytes) && oldest.hasNext()) {
            Share share = oldest.next();
            if (now - share.since <= PATIENCE.toNanos()) {
                return;
            }
            if (now - share.since > PATIENCE.toNanos() + TimeUnit.SECONDS.toNanos(share.bytes) / MIN_BYTES_PER_SECOND) {
                oldest.remove();
                share.free();
                share.cutOff.run();
            }
        }
    }

    /** The memory of one transfer. */
    public final class Share {
        private long bytes;
        private final Runnable cutOff;
        private final long since;
        private boolean isFreed;

        private Share(long bytes, Runnable cutOff, long since) {
            this.bytes = bytes;
            this.cutOff = cutOff;
            this.since = since;
        }

        /**
         * The client has done its part, so the transfer is no longer cut off. Returns false if it was.
         *
         * @param size what the transfer really needs, in bytes
         */
        public boolean settle(long size) {
            synchronized (TransferMemory.this) {
                waiting.remove(this);
                if (!isFreed) {
                    used += size - bytes;
                    bytes = size;
                }
                return !isFreed;
            }
        }

        /**
         * Takes more for a transfer that still waits for its client. Returns false if others have too much, or if it was cut off.
         *
         * @param size what it needs by now, in bytes
         */
        public boolean grow(long size) {
            synchronized (TransferMemory.this) {
                long more = size - bytes;
                boolean isAlone = used == bytes;
                if (!isAlone && !isFree(more)) {
                    cutOffSlow(more);
                }
                if (isFreed || !(isAlone || isFree(more))) {
                    return false;
                }
                used += more;
                bytes = size;
                return true;
            }
        }

        /** Whether it was given back, or cut off. */
        boolean isGivenBack() {
            synchronized (TransferMemory.this) {
                return isFreed;
            }
        }

        /** Gives the memory back, if that was not done before. */
        public void giveBack() {
            synchronized (TransferMemory.this) {
                waiting.remove(this);
                free();
            }
        }

        private void free() {
            if (!isFreed) {
                isFreed = true;
                used -= bytes;
            }
        }
    }
}
