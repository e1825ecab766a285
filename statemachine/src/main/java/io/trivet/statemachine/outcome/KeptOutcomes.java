package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.Family;
import io.trivet.statemachine.storage.Meta;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the outcomes of writes with an idempotency key, so that a retry gets the same response. Each has two rows in
 * {@code meta}: one by its key, and one by its sequence number, through which the oldest is evicted first. The apply
 * thread uses it; any thread may ask for the time of the oldest.
 *
 * <p>Outcomes are kept for a day of the cluster's time. Before {@link Level#CLUSTER_TIME} the store's clock measures
 * that day, and sizes count only the key and the outcome; those rows have another format version.
 *
 * <p>Lookups depend only on the entries, and not on how they are batched: pending outcomes are held in memory here, and
 * an evicted outcome that is still in the database is recognized by its number.
 */
public final class KeptOutcomes {
    static final long MAX_AGE_MILLIS = Duration.ofHours(24).toMillis();

    /**
     * At this age of an outcome the leader proposes its deletion. The extra minute limits that to one entry a minute,
     * and to none while keyed writes do the deleting.
     */
    public static final long OVERDUE_MILLIS =
            MAX_AGE_MILLIS + Duration.ofMinutes(1).toMillis();

    /** One command deletes about this many bytes, because it blocks other writes. */
    private static final long EXPIRED_BYTES = 256 << 10;

    /** How many outcomes each new one may evict. More than one, so that their number can shrink again. */
    private static final int EVICTIONS_PER_WRITE = 4;

    private static final byte[] BOUNDS = {'k', 'e', 'p', 't'};
    private static final byte BY_KEY = 1;
    private static final byte BY_NUMBER = 2;
    private static final int VERSION = 2;
    private static final int BY_STORE_CLOCK = 1;

    /**
     * The overhead of an outcome's two rows: their fields and RocksDB's own. The key, which both rows hold, the digest
     * and the outcome come on top.
     */
    private static final int ROWS_BYTES = 80;

    /**
     * A stored outcome.
     *
     * @param millis when it was stored
     * @param digest the digest of the request, to detect a different request with the same key
     * @param outcome the encoded outcome
     */
    public record Kept(long number, long millis, byte[] digest, byte[] outcome) {}

    private record KeptRow(long millis, long bytes, byte[] key) {}

    /** The cluster's time at which {@link #followClusterTime} was called; negative before. */
    private long since = -1;

    private final Database database;
    private final long maxCount;
    private final long maxBytes;
    private final Map<ByteBuffer, Kept> unwritten = new HashMap<>();
    private final Map<Long, KeptRow> unwrittenPlaces = new HashMap<>();
    private long first;
    private long next;
    private long bytes;
    private volatile long oldestMillis;
    private boolean hasChanged;

    /**
     * @param maxCount the maximum number of outcomes
     * @param maxBytes the maximum size of their rows, excluding what RocksDB has yet to compact
     */
    public KeptOutcomes(Database database, long maxCount, long maxBytes) {
        this.database = database;
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
        byte[] row = database.get(Family.META, BOUNDS);
        if (row != null) {
            ByteReader in = new ByteReader(row, "the bounds of kept outcomes");
            int version = in.version(VERSION);
            first = in.counter();
            next = in.counter();
            bytes = in.counter();
            since = version == BY_STORE_CLOCK ? -1 : in.counter();
            in.end();
        }
        findOldest();
    }

    /**
     * Switches to the cluster's time for measuring ages. The existing outcomes stay for another day: the store's clock
     * may have been wrong, and no write may be applied twice.
     */
    public void followClusterTime(Batch batch, long now) {
        since = now;
        unwritten.replaceAll((key, kept) -> new Kept(kept.number(), now, kept.digest(), kept.outcome()));
        unwrittenPlaces.replaceAll((number, place) -> new KeptRow(now, place.bytes(), place.key()));
        putBounds(batch);
    }

    /**
     * The outcome of a key, null when none is kept.
     *
     * @param now the cluster's time, or the store's clock before {@link #followClusterTime}; likewise in {@link #keep}
     */
    public @Nullable Kept find(byte[] key, long now) {
        Kept kept = unwritten.get(ByteBuffer.wrap(key));
        if (kept == null) {
            byte[] row = database.get(Family.META, Meta.rowKey(BY_KEY, key));
            kept = row == null ? null : decode(row);
        }
        return kept == null || kept.number() < first || now - kept.millis() > MAX_AGE_MILLIS ? null : kept;
    }

    /** Whether a key has an outcome in the database, perhaps one that is too old. Any thread. */
    public static boolean mayHave(Database database, byte[] key) {
        return database.get(Family.META, Meta.rowKey(BY_KEY, key)) != null;
    }

    private Kept decode(byte[] row) {
        ByteReader in = new ByteReader(row, "kept outcome");
        int version = in.version(VERSION);
        Kept kept = new Kept(in.counter(), millis(in, version), in.bytes(), in.bytes());
        in.end();
        return kept;
    }

    private long millis(ByteReader in, int version) {
        long written = in.counter();
        return version == BY_STORE_CLOCK && since >= 0 ? since : written;
    }

    /** Stores an outcome, and evicts older ones that exceed a limit. */
    public void keep(Batch batch, byte[] key, byte[] digest, byte[] outcome, long now) {
        Kept kept = new Kept(next++, now, digest, outcome);
        int version = since < 0 ? BY_STORE_CLOCK : VERSION;
        long size = since < 0 ? 0 : (long) ROWS_BYTES + key.length + digest.length;
        KeptRow place = new KeptRow(now, size + key.length + outcome.length, key);
        batch.put(
                Family.META,
                Meta.rowKey(BY_KEY, key),
                new ByteWriter(64 + outcome.length)
                        .unsignedByte(version)
                        .number(kept.number())
                        .number(now)
                        .bytes(digest)
                        .bytes(outcome)
                        .toBytes());
        batch.put(
                Family.META,
                Meta.rowKey(BY_NUMBER, kept.number()),
                new ByteWriter(32 + key.length)
                        .unsignedByte(version)
                        .number(now)
                        .number(place.bytes())
                        .bytes(key)
                        .toBytes());
        unwritten.put(ByteBuffer.wrap(key), kept);
        unwrittenPlaces.put(kept.number(), place);
        bytes += place.bytes();
        // A large outcome may have to evict many small ones.
        long enough = since < 0 ? Long.MAX_VALUE : bytes - 2 * place.bytes();
        for (int evicted = 0; (evicted < EVICTIONS_PER_WRITE || bytes > enough) && evictOldest(batch, now); evicted++) {
            // the condition evicts one per iteration
        }
        putBounds(batch);
    }

    /** Deletes some of the outcomes that are too old. */
    public void expire(Batch batch, long now) {
        long oldest = first;
        long enough = bytes - EXPIRED_BYTES;
        while (bytes > enough && evictOldest(batch, now)) {
            // the condition evicts one per iteration
        }
        if (first != oldest) {
            putBounds(batch);
        }
    }

    private void putBounds(Batch batch) {
        hasChanged = true;
        ByteWriter row = new ByteWriter(64)
                .unsignedByte(since < 0 ? BY_STORE_CLOCK : VERSION)
                .number(first)
                .number(next)
                .number(bytes);
        batch.put(Family.META, BOUNDS, (since < 0 ? row : row.number(since)).toBytes());
    }

    private boolean evictOldest(Batch batch, long now) {
        KeptRow oldest = first < next ? place(first) : null;
        if (oldest == null
                || (next - first <= maxCount && bytes <= maxBytes && now - oldest.millis() <= MAX_AGE_MILLIS)) {
            return false;
        }
        Kept kept = find(oldest.key(), oldest.millis());
        if (kept != null && kept.number() == first) { // otherwise the key was reused
            batch.delete(Family.META, Meta.rowKey(BY_KEY, oldest.key()));
        }
        batch.delete(Family.META, Meta.rowKey(BY_NUMBER, first));
        bytes -= oldest.bytes();
        first++;
        return true;
    }

    private @Nullable KeptRow place(long number) {
        KeptRow place = unwrittenPlaces.get(number);
        if (place != null) {
            return place;
        }
        byte[] row = database.get(Family.META, Meta.rowKey(BY_NUMBER, number));
        if (row == null) {
            return null;
        }
        ByteReader in = new ByteReader(row, "place of a kept outcome");
        int version = in.version(VERSION);
        place = new KeptRow(millis(in, version), in.counter(), in.bytes());
        in.end();
        return place;
    }

    /** Called once the batch is written to the database. */
    public void written() {
        if (hasChanged) {
            hasChanged = false;
            unwritten.clear();
            unwrittenPlaces.clear();
            findOldest();
        }
    }

    private void findOldest() {
        KeptRow oldest = first < next ? place(first) : null;
        oldestMillis = oldest == null ? -1 : oldest.millis();
    }

    /** When the oldest outcome was stored, by the clock of {@link #find}; negative if there is none. Any thread. */
    public long oldestMillis() {
        return oldestMillis;
    }
}
