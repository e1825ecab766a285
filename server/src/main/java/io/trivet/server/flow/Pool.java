package io.trivet.server.flow;

import io.trivet.server.config.MemoryBudget;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Memory that accounts reserve, with a queue for what does not fit. Thread-safe.
 *
 * <ul>
 *   <li><b>Accounts take turns</b> by bytes, as in fair queuing. So a short reservation passes long ones until their turn has come. From then on,
 *       those that pass must together leave room for it, so it waits only for memory that was held before.
 *   <li><b>An account leaves as much free as it holds</b>, or a slow client would end up with all memory. One that is alone may fill all but the
 *       reserve with large reservations.
 *   <li><b>Small reservations have the reserve</b>, so they need not wait for large ones.
 *   <li>A reservation above the limit is granted when it is the only large one.
 * </ul>
 */
public final class Pool {
    private final LongSupplier limit;
    private final long smallBytes;

    private long inCommon;
    private long inReserve;
    private int largeReservations;

    /** The only account that has requested a large reservation since the pool last had none; otherwise null. */
    private @Nullable Account alone;

    /** The lines in which a reservation waits, in the order of their turns. */
    private final NavigableSet<Line> queue =
            new TreeSet<>(Comparator.<Line>comparingLong(line -> line.turn).thenComparingLong(line -> line.ticket));

    /** The same lines, with the shortest reservation first. */
    private final NavigableSet<Line> bySize =
            new TreeSet<>(Comparator.<Line>comparingLong(line -> line.bytes).thenComparingLong(line -> line.ticket));

    private final Set<Line> smallLines = new LinkedHashSet<>();

    /** The line whose turn it is, and whose reservation does not fit yet. */
    private @Nullable Line blocked;

    /**
     * The virtual time of fair queuing: the bytes that a line would have received if it had always been waiting. Turns
     * are points on this clock.
     */
    private long clock;

    private long tickets;

    /**
     * @param limit may change; a higher one takes effect when memory is next freed
     * @param smallBytes the largest reservation that may use the reserve
     */
    public Pool(LongSupplier limit, long smallBytes) {
        this.limit = limit;
        this.smallBytes = smallBytes;
    }

    boolean isSmall(long bytes) {
        return bytes <= smallBytes;
    }

    public long limit() {
        return limit.getAsLong();
    }

    private long reserveLimit() {
        return limit() / MemoryBudget.RESERVE_DIVISOR;
    }

    private long commonLimit() {
        return limit() - reserveLimit();
    }

    public synchronized long used() {
        return inCommon + inReserve;
    }

    public synchronized boolean hasWaiting() {
        return !queue.isEmpty();
    }

    /** Grants all that can be granted. Must follow each change that frees memory or alters the queue. */
    private void grantWaiting() {
        while (!queue.isEmpty()) {
            blocked = nextTurn();
            Line inCommonPart = blocked == null || blocked.fits(blocked.bytes) ? blocked : nextToPass();
            Line served = inCommonPart == null ? nextInReserve() : inCommonPart;
            if (served == null) {
                return;
            }
            served.grantFirst(inCommonPart == null);
        }
        blocked = null;
    }

    private @Nullable Line nextToPass() {
        for (Line line : bySize) {
            if (!line.fits(line.bytes) || !leavesRoom(line.bytes)) {
                return null;
            } else if (line.isFair(line.bytes)) {
                return line;
            }
        }
        return null;
    }

    /** Whether the {@link #blocked} reservation would fit beside this one, and all others that have passed it. */
    private boolean leavesRoom(long bytes) {
        return blocked == null || blocked.bytes + blocked.first().passingBytes + bytes <= commonLimit();
    }

    /** The reservation that one with this turn would pass; null if no other has an earlier turn. */
    private @Nullable Reservation passedBy(long turn) {
        return blocked == null || turn < blocked.turn ? null : blocked.first();
    }

    private @Nullable Line nextInReserve() {
        for (Line line : smallLines) {
            if (line.fitsReserve(line.bytes)) {
                return line;
            } else if (line.held == 0) { // the reserve is full
                return null;
            }
        }
        return null;
    }

    private @Nullable Line nextTurn() {
        for (Line line : queue) {
            if (line.isFair(line.bytes)) {
                return line;
            }
        }
        return null;
    }

    /** The small or the large reservations of one account. They are granted in order. */
    private final class Line {
        final Account account;
        final boolean isSmall;
        final Set<Reservation> waiting = new LinkedHashSet<>();
        long held;

        /** The size of the first waiting reservation. */
        long bytes;

        /** The turn of the first waiting reservation, and that of the last granted one. */
        long turn;

        long lastTurn;
        long ticket;

        Line(Account account, boolean isSmall) {
            this.account = account;
            this.isSmall = isSmall;
        }

        Reservation first() {
            return waiting.iterator().next();
        }

        long turnOf(long bytes) {
            return Math.max(clock, lastTurn) + bytes;
        }

        boolean isFair(long bytes) {
            return held == 0 || (!isSmall && account.equals(alone)) || inCommon + bytes + held <= commonLimit();
        }

        boolean fits(long bytes) {
            return inCommon + bytes <= commonLimit()
                    || (bytes > commonLimit() && (isSmall ? inCommon : largeReservations) == 0);
        }

        boolean fitsReserve(long bytes) {
            return isSmall && inReserve + bytes + (held + bytes) <= reserveLimit();
        }

        /** Whether a new reservation would be granted from the common part at once. */
        boolean fitsCommon(long bytes) {
            return (passedBy(turnOf(bytes)) == null || leavesRoom(bytes)) && isFair(bytes) && fits(bytes);
        }

        boolean hasRoom(long bytes) {
            return waiting.isEmpty() && (fitsCommon(bytes) || fitsReserve(bytes));
        }

        void add(Reservation reservation) {
            waiting.add(reservation);
            if (waiting.size() == 1) {
                enqueue();
            }
        }

        void remove(Reservation reservation) {
            boolean wasFirst = first().equals(reservation);
            waiting.remove(reservation);
            if (wasFirst) {
                blocked = equals(blocked) ? null : blocked;
                queue.remove(this);
                bySize.remove(this);
                smallLines.remove(this);
                enqueue();
            }
        }

        private void enqueue() {
            if (!waiting.isEmpty()) {
                bytes = first().bytes;
                turn = turnOf(bytes);
                ticket = tickets++;
                queue.add(this);
                bySize.add(this);
                if (isSmall) {
                    smallLines.add(this);
                }
            }
        }

        void grantFirst(boolean fromReserve) {
            Reservation first = first();
            if (!fromReserve) {
                first.passed = equals(blocked) ? null : passedBy(turn);
                endTurn(turn, first.bytes);
            }
            remove(first);
            first.hold(fromReserve);
            first.granted.accept(first);
        }

        void endTurn(long ended, long bytes) {
            lastTurn = ended;
            clock = Math.max(clock + bytes / queue.size() + 1, ended - bytes);
        }
    }

    /** The reservations of one client. */
    public final class Account {
        private final Line small = new Line(this, true);
        private final Line large = new Line(this, false);

        Pool pool() {
            return Pool.this;
        }

        private Line line(long bytes) {
            return isSmall(bytes) ? small : large;
        }

        /** Whether a reservation would be granted at once. */
        public boolean hasRoom(long bytes) {
            synchronized (Pool.this) {
                return line(bytes).hasRoom(bytes);
            }
        }

        /** Returns null if the reservation would have to wait. */
        public @Nullable Reservation tryReserve(long bytes) {
            synchronized (Pool.this) {
                return hasRoom(bytes) ? take(bytes) : null;
            }
        }

        /** Counts memory that is in use already, even above the limit. */
        public Reservation take(long bytes) {
            Reservation reservation = new Reservation(this, bytes, held -> {});
            synchronized (Pool.this) {
                Line line = line(bytes);
                boolean fromReserve = !line.fitsCommon(bytes) && line.fitsReserve(bytes);
                if (blocked != null && !fromReserve) {
                    reservation.passed = passedBy(line.turnOf(bytes));
                    line.endTurn(line.turnOf(bytes), bytes);
                }
                reservation.hold(fromReserve);
            }
            return reservation;
        }

        /**
         * Queues a reservation.
         *
         * @param granted runs with the pool's lock held, perhaps at once; it may only hand a task to another thread
         */
        public Reservation reserve(long bytes, Consumer<Reservation> granted) {
            Reservation reservation = new Reservation(this, bytes, granted);
            synchronized (Pool.this) {
                if (bytes > smallBytes && !equals(alone)) {
                    alone = null;
                }
                line(bytes).add(reservation);
                grantWaiting();
            }
            return reservation;
        }

        long held() {
            synchronized (Pool.this) {
                return small.held + large.held;
            }
        }

        public boolean isEmpty() {
            return held() == 0;
        }

        /** Whether this account holds memory while another one waits. */
        public boolean holdsUpOthers() {
            return !isEmpty() && othersWait();
        }

        public boolean othersWait() {
            synchronized (Pool.this) {
                return queue.size() > waitingLines();
            }
        }

        private int waitingLines() {
            synchronized (Pool.this) {
                return (small.waiting.isEmpty() ? 0 : 1) + (large.waiting.isEmpty() ? 0 : 1);
            }
        }
    }

    /** Memory that an account holds, or its place in the queue. */
    public final class Reservation implements AutoCloseable {
        private final Account account;
        private final Consumer<Reservation> granted;
        private volatile long bytes;
        private volatile boolean isHeld;
        private boolean isInReserve;

        /** The reservation whose turn it was when this one was granted; null if this one had the turn. */
        private @Nullable Reservation passed;

        /** How much those hold that have passed this reservation. */
        private long passingBytes;

        private Reservation(Account account, long bytes, Consumer<Reservation> granted) {
            this.account = account;
            this.bytes = bytes;
            this.granted = granted;
        }

        public long bytes() {
            return bytes;
        }

        Pool pool() {
            return Pool.this;
        }

        /** Whether the reservation is granted and not closed. */
        public boolean isHeld() {
            return isHeld;
        }

        /**
         * Whether the reservation is held and its memory is still available: others may have grown beyond what they
         * were granted.
         */
        public boolean isCovered() {
            synchronized (Pool.this) {
                return isHeld && (isInReserve || inCommon <= commonLimit() || largeReservations <= 1);
            }
        }

        /** Sets the real size of a reservation that is held, even above the limit. */
        public void resize(long size) {
            synchronized (Pool.this) {
                if (isHeld && size != bytes) {
                    count(-1);
                    bytes = size;
                    hold(isInReserve && size <= smallBytes);
                    grantWaiting();
                }
            }
        }

        /** Grows to a size if a new reservation of that size would be granted at once. Returns whether it has that size. */
        public boolean tryGrow(long size) {
            synchronized (Pool.this) {
                if (!isHeld || size <= bytes) {
                    return isHeld;
                }
                count(-1);
                Line line = account.line(size);
                boolean grows = line.hasRoom(size);
                boolean fromReserve = grows ? !line.fitsCommon(size) : isInReserve;
                if (grows) {
                    bytes = size;
                    passed = fromReserve ? null : passedBy(line.turnOf(size));
                }
                hold(fromReserve);
                grantWaiting();
                return grows;
            }
        }

        /** Frees the memory, or leaves the queue. Idempotent. */
        @Override
        public void close() {
            synchronized (Pool.this) {
                Line line = account.line(bytes);
                if (isHeld) {
                    isHeld = false;
                    count(-1);
                    passed = null;
                } else if (line.waiting.contains(this)) {
                    line.remove(this);
                } else {
                    return;
                }
                grantWaiting();
            }
        }

        private void hold(boolean fromReserve) {
            if (bytes > smallBytes && !account.equals(alone)) {
                alone = largeReservations == 0 && queue.size() == account.waitingLines() ? account : null;
            }
            isHeld = true;
            isInReserve = fromReserve;
            count(1);
        }

        private void count(int sign) {
            account.line(bytes).held += sign * bytes;
            largeReservations += bytes > smallBytes ? sign : 0;
            if (passed != null) {
                passed.passingBytes += sign * bytes;
            }
            if (isInReserve) {
                inReserve += sign * bytes;
            } else {
                inCommon += sign * bytes;
            }
        }
    }
}
