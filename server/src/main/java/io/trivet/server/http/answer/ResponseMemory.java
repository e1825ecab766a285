package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Throttle;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of what clients have not read yet, of all APIs. What does not fit waits, and connections take turns. Two rules keep one client from
 * holding up another:
 *
 * <ol>
 *   <li>Each {@link Lane} leaves room for the lanes of shorter responses, and has a queue of its own.
 *   <li>A connection gets more in a lane only if that leaves as much free as it holds.
 * </ol>
 *
 * <p>Nothing is taken away here: {@link Backlog} cuts off clients that have stopped reading. Thread-safe.
 */
public final class ResponseMemory {
    /** A connection can always send one response of this length. */
    static final int TINY_BYTES = 4096;

    static final int SHORT_BYTES = 64 << 10;
    private static final int MEDIUM_BYTES = 512 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(ResponseMemory.class);

    /** For so long after a write has found no room, it counts as waiting: it asks again and again. */
    private static final Duration WRITE_WAITS = Duration.ofMillis(200);

    /** A kind of response, and how many sixteenths of the limit may be in use with it. */
    private enum Lane {
        SHORT(16),
        MEDIUM(15),
        LARGE(12),
        /** Of a stream or a long list, which has no deadline. */
        LARGE_PART(9);

        private final int sixteenths;

        Lane(int sixteenths) {
            this.sixteenths = sixteenths;
        }

        static Lane of(long bytes, boolean isPart) {
            return bytes <= SHORT_BYTES ? SHORT : bytes <= MEDIUM_BYTES ? MEDIUM : isPart ? LARGE_PART : LARGE;
        }
    }

    /** What is held in one lane, and who waits there, in order. */
    private static final class Line<W> {
        final Set<W> waiting = new LinkedHashSet<>();
        long held;
    }

    private final Scheduler scheduler;
    private final long limit;
    private final Throttle warnings;
    private final Map<Lane, Line<Account>> lanes = new EnumMap<>(Lane.class);

    /** The lanes whose next share does not fit. No other may pass it. */
    private final Set<Lane> full = EnumSet.noneOf(Lane.class);

    private @Nullable Deadline writeWaits;

    /** In all shares, and in those of whole responses. */
    private long total;

    private long inResponses;

    /** The same as {@link #total}, but no share counts for more than its lane may fill. One that is larger would close the other lanes too. */
    private long used;

    /** @param limit in bytes */
    public ResponseMemory(Scheduler scheduler, long limit) {
        this.scheduler = scheduler;
        this.limit = limit;
        this.warnings = new Throttle(scheduler, Duration.ofMinutes(1));
    }

    /** Whether a write may be proposed whose response has this length. It has no place in a queue, so streams alone never keep it out. */
    public synchronized boolean hasRoomForWrite(long bytes) {
        boolean fits = inResponses <= limit / 8
                || used + Math.min(bytes, limit / 4) <= (bytes <= MEDIUM_BYTES ? limit : limit / 16 * 13);
        if (!fits) {
            writeWaits = Deadline.after(WRITE_WAITS, scheduler);
        }
        return fits;
    }

    /** In bytes. */
    public synchronized long used() {
        return total;
    }

    /** Whether a response waits for more than its own connection. */
    synchronized boolean isShort() {
        return !full.isEmpty() || (writeWaits != null && !writeWaits.hasPassed());
    }

    void logCutOff() {
        if (warnings.admits()) {
            LOG.warn(
                    "unread responses fill their {} MiB, so clients that have stopped reading are disconnected;"
                            + " for more, raise limits.max_inflight_bytes and the heap",
                    limit >> 20);
        }
    }

    private static <W> Line<W> line(Map<Lane, Line<W>> lines, Lane lane) {
        return lines.computeIfAbsent(lane, first -> new Line<>());
    }

    private long most(Lane lane) {
        return limit / 16 * lane.sixteenths;
    }

    /** An empty lane takes any one share, or a response could be too large for ever. */
    private boolean fits(Lane lane, long bytes) {
        return used + bytes <= most(lane) || (line(lanes, lane).held == 0 && used <= limit);
    }

    private void grant() {
        full.clear();
        lanes.forEach((lane, line) -> {
            for (Share next = next(lane, line); next != null; next = next(lane, line)) {
                next.leaveQueue();
                if (line.waiting.remove(next.account)) {
                    line.waiting.add(next.account);
                }
                next.hold();
                next.granted.run();
            }
        });
    }

    private @Nullable Share next(Lane lane, Line<Account> line) {
        for (Account account : line.waiting) {
            Share first = line(account.own, lane).waiting.iterator().next();
            if (!fits(lane, first.bytes)) {
                full.add(lane);
                return null;
            } else if (account.isFair(lane, first.bytes)) {
                return first;
            }
        }
        return null;
    }

    /** The shares of one connection. */
    final class Account {
        private final Map<Lane, Line<Share>> own = new EnumMap<>(Lane.class);
        private long held;

        /** Whether a share would be granted at once. */
        boolean hasRoom(long bytes, boolean isPart) {
            Lane lane = Lane.of(bytes, isPart);
            synchronized (ResponseMemory.this) {
                return !full.contains(lane)
                        && line(own, lane).waiting.isEmpty()
                        && fits(lane, bytes)
                        && isFair(lane, bytes);
            }
        }

        private boolean isFair(Lane lane, long bytes) {
            return line(own, lane).held == 0 || used + bytes + held <= most(lane);
        }

        /** Returns null if the share would have to wait. */
        @Nullable Share tryTake(long bytes, boolean isPart) {
            synchronized (ResponseMemory.this) {
                return hasRoom(bytes, isPart) ? take(bytes, isPart) : null;
            }
        }

        /** For a response that cannot be made again. Returns null only above twice the limit. */
        @Nullable Share tryTakeForWrite(long bytes) {
            synchronized (ResponseMemory.this) {
                return total <= 2 * limit ? take(bytes, false) : null;
            }
        }

        /** Counts memory that is in use already. */
        Share take(long bytes, boolean isPart) {
            Share share = new Share(this, bytes, isPart, () -> {});
            synchronized (ResponseMemory.this) {
                share.hold();
            }
            return share;
        }

        /**
         * Queues a share.
         *
         * @param granted runs with the lock held, perhaps at once; it may only hand a task to another thread
         */
        Share await(long bytes, boolean isPart, Runnable granted) {
            Share share = new Share(this, bytes, isPart, granted);
            synchronized (ResponseMemory.this) {
                line(own, share.lane()).waiting.add(share);
                line(lanes, share.lane()).waiting.add(this);
                grant();
            }
            return share;
        }

        boolean isEmpty() {
            synchronized (ResponseMemory.this) {
                return held == 0;
            }
        }

        boolean hasWaiting() {
            synchronized (ResponseMemory.this) {
                return own.values().stream().anyMatch(line -> !line.waiting.isEmpty());
            }
        }
    }

    /** The memory of one response or part, or its place in the queue. */
    final class Share {
        private final Account account;
        private final boolean isPart;
        private final Runnable granted;
        private volatile long bytes;
        private volatile boolean isHeld;

        private Share(Account account, long bytes, boolean isPart, Runnable granted) {
            this.account = account;
            this.bytes = bytes;
            this.isPart = isPart;
            this.granted = granted;
        }

        private Lane lane() {
            return Lane.of(bytes, isPart);
        }

        long bytes() {
            return bytes;
        }

        /** Whether it was granted, and not given back. */
        boolean isHeld() {
            return isHeld;
        }

        /** Whether it is held, and the memory is still there: other shares may have turned out larger than they were granted. */
        boolean isCovered() {
            synchronized (ResponseMemory.this) {
                return isHeld && (used <= limit || line(lanes, lane()).held == bytes);
            }
        }

        /** Sets its real size, also above the limit. */
        void resize(long size) {
            synchronized (ResponseMemory.this) {
                if (isHeld) {
                    count(-bytes);
                    bytes = size;
                    count(bytes);
                    grant();
                }
            }
        }

        /** Frees the memory, or leaves the queue. May be called again. */
        void giveBack() {
            synchronized (ResponseMemory.this) {
                if (isHeld) {
                    isHeld = false;
                    count(-bytes);
                } else {
                    leaveQueue();
                }
                grant();
            }
        }

        private void hold() {
            isHeld = true;
            count(bytes);
        }

        private void count(long change) {
            long capped = Long.signum(change) * Math.min(bytes, most(lane()));
            total += change;
            inResponses += isPart ? 0 : change;
            used += capped;
            account.held += capped;
            line(lanes, lane()).held += change;
            line(account.own, lane()).held += change;
        }

        private void leaveQueue() {
            Set<Share> queue = line(account.own, lane()).waiting;
            if (queue.remove(this) && queue.isEmpty()) {
                line(lanes, lane()).waiting.remove(account);
            }
        }
    }
}
