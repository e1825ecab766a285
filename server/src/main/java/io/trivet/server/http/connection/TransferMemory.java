package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of what clients are sending, or what is kept for them. When others need it, the oldest transfers of slow clients are cut off.
 * Thread-safe.
 */
public final class TransferMemory {
    /** What a client has at least, and for each so many bytes a second more. */
    public static final Duration PATIENCE = Duration.ofSeconds(2);

    /** The same if a long transfer needs the memory. Honest ones fill their part of it, and a busy node delays them all. */
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(10);

    private static final long MIN_BYTES_PER_SECOND = 1 << 20;

    /** The time of a transfer begins anew after so many bytes: what a stream of HTTP/2 may send in one round trip. */
    private static final int PROGRESS_BYTES = 32 << 10;

    /** Longer transfers leave an eighth of the limit to these. */
    public static final int SHORT_BYTES = 96 << 10;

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
        return makeRoom(bytes, 0) ? add(bytes, cutOff) : null;
    }

    /**
     * The same for a transfer that may stand still behind others on its connection, and that its client would not repeat. Only a short transfer cuts it off.
     */
    public synchronized @Nullable Share tryTakeFirmly(long bytes, Runnable cutOff) {
        Share share = tryTake(bytes, cutOff);
        if (share != null) {
            share.isFirm = true;
        }
        return share;
    }

    /** How much the others may have beside a transfer. One above the limit has its turn when they have little. */
    private long others(long bytes) {
        return bytes <= SHORT_BYTES ? Math.max(0, limit - bytes) : Math.max(limit / 8, limit - limit / 8 - bytes);
    }

    private Share add(long bytes, Runnable cutOff) {
        used += bytes;
        Share share = new Share(bytes, cutOff, scheduler.nanoTime());
        waiting.add(share);
        return share;
    }

    /**
     * Cuts off slow transfers until one of this size fits. Returns whether that was enough.
     *
     * @param own how much of it is counted already
     */
    private boolean makeRoom(long size, long own) {
        long bytes = others(size) + own;
        Duration patience = size <= SHORT_BYTES ? PATIENCE : LONG_PATIENCE;
        if (used <= bytes) {
            return true;
        }
        long now = scheduler.nanoTime();
        Iterator<Share> oldest = waiting.iterator();
        while (used > bytes && oldest.hasNext()) {
            Share share = oldest.next();
            long late = now - share.since - patience.toNanos();
            if (late <= 0) {
                break;
            } else if (share.givesWayTo(size) && late > TimeUnit.SECONDS.toNanos(share.bytes) / MIN_BYTES_PER_SECOND) {
                oldest.remove();
                share.free();
                share.cutOff.run();
            }
        }
        return used <= bytes;
    }

    /** The memory of one transfer. */
    public final class Share {
        private long bytes;
        private final Runnable cutOff;
        private long since;
        private long progress;
        private boolean isFirm;
        private boolean isFreed;

        private Share(long bytes, Runnable cutOff, long since) {
            this.bytes = bytes;
            this.cutOff = cutOff;
            this.since = since;
        }

        private boolean givesWayTo(long size) {
            return bytes > 0 && (size <= SHORT_BYTES || !isFirm);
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
        private void resize(long size) {
            synchronized (TransferMemory.this) {
                if (!isFreed) {
                    used += size - bytes;
                    bytes = size;
                }
            }
        }

        /** The client has sent so many more bytes. One thread at a time. */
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
                boolean fits = makeRoom(size, bytes);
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
