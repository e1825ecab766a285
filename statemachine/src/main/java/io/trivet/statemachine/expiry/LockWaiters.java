package io.trivet.statemachine.expiry;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RowSource;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for locks: one FIFO queue per key. A queue exists only while its key has a record. All are in
 * memory, and in rows of {@code meta}. The apply thread owns it.
 *
 * <p>A waiter must be refreshed regularly. After some silence it is skipped, but keeps its place for a while: its
 * client may come back through another node. A waiter whose token has expired, or was revoked or changed, is skipped
 * too, until it retries with a valid one.
 */
public final class LockWaiters {
    private static final String WHAT = "one who waits for a lock";
    private static final byte WAITER = 6;
    private static final byte REFRESHED = 7;
    private static final byte[] LAST = {'w', 'a', 'i', 't', 'e', 'r'};

    /** The format version of waiters that have a token. */
    private static final int VERSION = 2;

    private static final int WITHOUT_TOKEN = 1;

    /** After this long without a refresh a waiter is skipped. Nodes refresh their waiters every second. */
    private static final long MAX_SILENCE_MILLIS = 2_500;

    private static final long PLACE_MILLIS = 10_000;

    /** The limits on the number and the memory of waiters, for all locks together. */
    private static final int MAX_WAITERS = 100_000;

    private static final long MAX_BYTES = 64 << 20;

    private final Map<KeyBytes, Map<KeyBytes, Waiter>> queues = new HashMap<>();
    private long last;
    private final AtomicInteger waiters = new AtomicInteger();
    private long bytes;

    private static final class Waiter {
        final long number;
        final LockRequest request;
        final int bytes;

        /** The token that authorizes the request; null if it needs no token of the store. */
        @Nullable TokenVersion token;

        long refreshedAt;

        /** @param number its sequence number among all waiters ever */
        Waiter(long number, byte[] key, LockRequest request, @Nullable TokenVersion token, long refreshedAt) {
            this.number = number;
            this.request = request;
            this.token = token;
            this.bytes = key.length + request.ticket().length + request.value().length;
            this.refreshedAt = refreshedAt;
        }

        ExpiryTime expiry(long millis) {
            return ExpiryTime.from(refreshedAt, millis);
        }

        /** Whether it would get the lock in its turn, rather than be skipped. */
        boolean isEligible(ClusterTime time, Predicate<TokenVersion> isCurrent) {
            return !time.hasExpired(expiry(MAX_SILENCE_MILLIS)) && (token == null || isCurrent.test(token));
        }
    }

    /** The request of the next waiter, and the deadline by which it must ask again to keep the lock. */
    public record Next(LockRequest request, ExpiryTime expiry) {}

    public LockWaiters(Database database) {
        last = Meta.number(database, LAST, 0);
        try (Cursor rows = Meta.rows(database, WAITER)) {
            for (; rows.hasRow(); rows.next()) {
                Stored stored = read(database, rows);
                enqueue(stored.key(), stored.waiter());
            }
        }
    }

    /** A waiter with the key of its lock. */
    private record Stored(byte[] key, Waiter waiter) {}

    /** Reads the waiter at a cursor's current row. */
    private static Stored read(RowSource source, Cursor rows) {
        long number = ByteBuffer.wrap(rows.key()).getLong(1);
        byte[] refreshed = source.get(Family.META, Meta.rowKey(REFRESHED, number));
        if (refreshed == null) {
            throw new StoreException(
                    "the store contradicts itself: a waiter for a lock has no record of its last request");
        }
        ByteReader in = new ByteReader(rows.value(), WHAT);
        int version = in.version(VERSION);
        byte[] key = in.key();
        Waiter waiter = new Waiter(
                number,
                key,
                LockRequest.read(in),
                version == WITHOUT_TOKEN ? null : TokenVersion.read(in),
                ByteBuffer.wrap(refreshed).getLong());
        in.end();
        return new Stored(key, waiter);
    }

    private void enqueue(byte[] key, Waiter waiter) {
        queues.computeIfAbsent(new KeyBytes(key), absent -> new LinkedHashMap<>())
                .put(new KeyBytes(waiter.request.ticket()), waiter);
        waiters.incrementAndGet();
        bytes += waiter.bytes;
    }

    /** The number of waiters for all locks. Any thread. */
    public int count() {
        return waiters.get();
    }

    /** Whether {@link #next} would find a holder for a lock. */
    public boolean hasNext(byte[] key, ClusterTime time, Predicate<TokenVersion> isCurrent) {
        return count() > 0 && queue(key).values().stream().anyMatch(waiter -> waiter.isEligible(time, isCurrent));
    }

    private Map<KeyBytes, Waiter> queue(byte[] key) {
        return queues.getOrDefault(new KeyBytes(key), Map.of());
    }

    /**
     * Appends a request to a lock's queue, or refreshes it if it already has a place.
     *
     * @param token the token that authorizes it; null if it needs no token of the store
     * @return false if the limits on waiters are reached
     */
    public boolean add(Batch batch, byte[] key, LockRequest request, @Nullable TokenVersion token, ClusterTime time) {
        if (refresh(batch, key, request.ticket(), time)) {
            Waiter waiter = Objects.requireNonNull(queue(key).get(new KeyBytes(request.ticket())));
            if (!Objects.equals(waiter.token, token)) {
                waiter.token = token;
                write(batch, key, waiter);
            }
            return true;
        }
        if (Integer.bitCount(queue(key).size()) == 1) { // only at powers of two, as it scans the queue
            queue(key).values().removeIf(waiter -> isGone(waiter, time) && drop(batch, waiter));
        }
        Waiter waiter = new Waiter(last + 1, key, request, token, time.millis());
        if (count() == MAX_WAITERS || bytes + waiter.bytes > MAX_BYTES) {
            return false;
        }
        last++;
        enqueue(key, waiter);
        write(batch, key, waiter);
        Meta.putNumber(batch, Meta.rowKey(REFRESHED, last), waiter.refreshedAt);
        Meta.putNumber(batch, LAST, last);
        return true;
    }

    private static void write(Batch batch, byte[] key, Waiter waiter) {
        ByteWriter out = new ByteWriter(128 + waiter.bytes)
                .unsignedByte(waiter.token == null ? WITHOUT_TOKEN : VERSION)
                .bytes(key);
        waiter.request.write(out);
        if (waiter.token != null) {
            waiter.token.write(out);
        }
        batch.put(Family.META, Meta.rowKey(WAITER, waiter.number), out.toBytes());
    }

    /** Records that a request is still waiting. Returns whether it has a place in the queue. */
    public boolean refresh(Batch batch, byte[] key, byte[] ticket, ClusterTime time) {
        Waiter waiter = queue(key).get(new KeyBytes(ticket));
        if (waiter == null) {
            return false;
        } else if (hasLostPlace(waiter, time)) {
            remove(batch, key, ticket);
            return false;
        }
        waiter.refreshedAt = time.millis();
        Meta.putNumber(batch, Meta.rowKey(REFRESHED, waiter.number), waiter.refreshedAt);
        return true;
    }

    private static boolean hasLostPlace(Waiter waiter, ClusterTime time) {
        return time.hasExpired(waiter.expiry(PLACE_MILLIS)) && time.hasExpired(waiter.expiry(MAX_SILENCE_MILLIS));
    }

    /** Whether a waiter has lost its place for good. A change of leader may excuse some seconds of silence. */
    private static boolean isGone(Waiter waiter, ClusterTime time) {
        return time.millis() - waiter.refreshedAt > 2 * PLACE_MILLIS && hasLostPlace(waiter, time);
    }

    /** Takes a request out of its queue, if it is there. */
    public void remove(Batch batch, byte[] key, byte[] ticket) {
        Map<KeyBytes, Waiter> queue = queue(key);
        Waiter waiter = queue.isEmpty() ? null : queue.remove(new KeyBytes(ticket));
        if (waiter != null) {
            drop(batch, waiter);
            if (queue.isEmpty()) {
                queues.remove(new KeyBytes(key));
            }
        }
    }

    private boolean drop(Batch batch, Waiter waiter) {
        batch.delete(Family.META, Meta.rowKey(WAITER, waiter.number));
        batch.delete(Family.META, Meta.rowKey(REFRESHED, waiter.number));
        waiters.decrementAndGet();
        bytes -= waiter.bytes;
        return true;
    }

    /**
     * The next holder of a free lock; null when no request waits for it any more. It keeps its place until it has asked
     * again: if it does not, the lock soon goes to the next.
     */
    public @Nullable Next next(Batch batch, byte[] key, ClusterTime time, Predicate<TokenVersion> isCurrent) {
        if (count() == 0) {
            return null;
        }
        Map<KeyBytes, Waiter> queue = queue(key);
        for (Waiter waiter : queue.values()) {
            if (waiter.isEligible(time, isCurrent)) {
                ExpiryTime expiry = waiter.expiry(MAX_SILENCE_MILLIS);
                // The deadline includes the grace for a leaderless period, so it is never in the past.
                return new Next(waiter.request, new ExpiryTime(MAX_SILENCE_MILLIS, time.effectiveDeadline(expiry)));
            }
        }
        for (Iterator<Waiter> gone = queue.values().iterator(); gone.hasNext(); gone.remove()) {
            drop(batch, gone.next());
        }
        queues.remove(new KeyBytes(key));
        return null;
    }

    /** Receives the waiting requests. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Returns false to stop.
         *
         * @param number the request's sequence number among all waiters ever, from 1
         */
        boolean visit(byte[] key, LockRequest request, long number);
    }

    /**
     * Passes the eligible waiters of a view to a visitor, in order. Returns false if the visitor stopped early. Any
     * thread.
     */
    public static boolean visitWaiting(
            View view, ClusterTime time, Predicate<TokenVersion> isCurrent, Visitor visitor) {
        try (Cursor rows = Meta.rows(view, WAITER)) {
            for (; rows.hasRow(); rows.next()) {
                Stored stored = read(view, rows);
                Waiter waiter = stored.waiter();
                if (waiter.isEligible(time, isCurrent) && !visitor.visit(stored.key(), waiter.request, waiter.number)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** @throws StoreException when a request waits for a lock that is free */
    static void audit(View view) {
        try (Cursor rows = Meta.rows(view, WAITER)) {
            for (; rows.hasRow(); rows.next()) {
                if (view.get(Family.LATEST, read(view, rows).key()) == null) {
                    throw new StoreException("the store contradicts itself: a request waits for a lock that is free");
                }
            }
        }
    }
}
