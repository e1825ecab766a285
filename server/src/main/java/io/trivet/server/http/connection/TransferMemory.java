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

    /** A transfer that tells of its progress begins anew after so many bytes: 64 KiB for each second of {@link #PATIENCE}. */
    private static final int PROGRESS_BYTES = 128 << 10;

    private final Scheduler scheduler;
    private final long minBytesPerSecond;
    private final long limit;

    /** Those that wait for their clients, the oldest first. */
    private final Set<Share> waiting = new LinkedHashSet<>();

    private long used;

    /** @param limit in bytes */
    public TransferMemory(Scheduler scheduler, long limit) {
        this(scheduler, limit, MIN_BYTES_PER_SECOND);
    }

    private TransferMemory(Scheduler scheduler, long limit, long minBytesPerSecond) {
        this.scheduler = scheduler;
        this.limit = limit;
        this.minBytesPerSecond = minBytesPerSecond;
    }

    /** For transfers that call {@link Share#progressed}. They get no extra time for their size. */
    public static TransferMemory byProgress(Scheduler scheduler, long limit) {
        return new TransferMemory(scheduler, limit, Long.MAX_VALUE);
    }

    /**
     * Takes memory for a transfer that now waits for its client.
     *
     * @param cutOff ends the transfer, later and on another thread
     * @return null if others have too much of it
     */
    public @Nullable Share tryTake(long bytes, Runnable cutOff) {
        return tryTake(bytes, Math.max(0, limit - bytes), cutOff); // one above the limit has its turn when it is alone
    }

    /**
     * The same with a limit of its own.
     *
     * @param others how many bytes the other transfers may have
     */
    public synchronized @Nullable Share tryTake(long bytes, long others, Runnable cutOff) {
        return reduceTo(others) ? add(bytes, cutOff) : null;
    }

    /** Takes memory that is in use already, even above the limit. */
    public synchronized Share take(long bytes, Runnable cutOff) {
        reduceTo(limit - bytes);
        return add(bytes, cutOff);
    }

    private Share add(long bytes, Runnable cutOff) {
        used += bytes;
        Share share = new Share(bytes, cutOff, scheduler.nanoTime());
        waiting.add(share);
        return share;
    }

    /** Cuts off slow transfers until at most so many bytes are used. Returns whether that was enough. */
    public synchronized boolean reduceTo(long bytes) {
        if (used <= bytes) {
            return true;
        }
        long now = scheduler.nanoTime();
        Iterator<Share> oldest = waiting.iterator();
        while (used > bytes && oldest.hasNext()) {
            Share share = oldest.next();
            long late = now - share.since - PATIENCE.toNanos();
            if (late <= 0) {
                break;
            } else if (late > TimeUnit.SECONDS.toNanos(share.bytes) / minBytesPerSecond) {
                oldest.remove();
                share.free();
                share.cutOff.run();
            }
        }
        return used <= bytes;
    }

    /** In bytes. */
    public synchronized long used() {
        return used;
    }

    /** The memory of one transfer. */
    public final class Share {
        private long bytes;
        private final Runnable cutOff;
        private long since;
        private long progress;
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
                resize(size);
                return !isFreed;
            }
        }

        /** Says how many bytes the transfer really has, whatever the limit. */
        public void resize(long size) {
            synchronized (TransferMemory.this) {
                if (!isFreed) {
                    used += size - bytes;
                    bytes = size;
                }
            }
        }

        /** The client has taken so many more bytes. One thread at a time. */
        public void progressed(long count) {
            progress += count;
            if (progress >= PROGRESS_BYTES) {
                progress = 0;
                synchronized (TransferMemory.this) {
                    if (waiting.remove(this)) {
                        since = scheduler.nanoTime();
                        waiting.add(this);
                    }
                }
            }
        }

        /**
         * Takes more for a transfer that still waits for its client. Returns false if others have too much, or if it was cut off.
         *
         * @param size what it needs by now, in bytes
         */
        public boolean grow(long size) {
            synchronized (TransferMemory.this) {
                boolean fits = used == bytes || reduceTo(Math.max(0, limit - (size - bytes)));
                if (isFreed || !fits) {
                    return false;
                }
                resize(size);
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
