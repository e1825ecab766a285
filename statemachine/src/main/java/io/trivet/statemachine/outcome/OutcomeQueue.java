package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Outcomes by their idempotency key, of which the oldest is evicted first. Each has two rows in {@code meta}: one by its
 * key, and one by its sequence number. The apply thread uses it; any thread may ask for the times of the oldest.
 *
 * <p>Outcomes are kept for a day of the cluster's time. Before {@link Level#CLUSTER_TIME} the store's clock measures
 * that day, and sizes count only the key and the outcome; those rows have another format version.
 *
 * <p>Lookups depend only on the entries, and not on how they are batched: pending outcomes are held in memory here, and
 * an evicted outcome that is still in the database is recognized by its number.
 */
final class OutcomeQueue {
    private static final long MAX_AGE_MILLIS = Duration.ofHours(24).toMillis();

    /** One command deletes about this many bytes, because it blocks other writes. */
    private static final long EXPIRED_BYTES = 256 << 10;

    /** How many outcomes each new one may evict. More than one, so that their number can shrink again. */
    private static final int EVICTIONS_PER_WRITE = 4;

    private static final int VERSION = 2;
    private static final int BY_STORE_CLOCK = 1;

    /**
     * The overhead of an outcome's two rows: their fields and RocksDB's own. The key, which both rows hold, the digest
     * and the outcome come on top.
     */
    private static final int ROWS_BYTES = 80;

    /** Where in {@code meta} a queue is: the name of the row with its bounds, and the kinds of its other rows. */
    enum Rows {
        KEYS("kept", 1, 2),
        LONG_OUTCOMES("kept-long", 13, 14);

        private final String bounds;
        private final byte byKey;
        private final byte byNumber;

        Rows(String bounds, int byKey, int byNumber) {
            this.bounds = bounds;
            this.byKey = (byte) byKey;
            this.byNumber = (byte) byNumber;
        }

        /** About how many bytes of the store's files hold these rows, deleted ones included. Any thread. */
        long tableBytes(Database database) {
            return database.files().tableBytes(Family.META, new byte[] {byKey}, new byte[] {(byte) (byNumber + 1)});
        }
    }

    /**
     * A stored outcome.
     *
     * @param millis when it was stored
     * @param digest the digest of the request, to detect a different request with the same key
     * @param outcome the encoded outcome
     */
    record Kept(long number, long millis, byte[] digest, byte[] outcome) {}

    private record KeptRow(long millis, long bytes, byte[] key) {}

    /** The cluster's time at which {@link #followClusterTime} was called; negative before. */
    private long since = -1;

    /** Younger outcomes are not evicted, whatever the limits say. */
    private long minAgeMillis;

    private final Database database;
    private final Rows rows;
    private final byte[] bounds;
    private final long maxCount;
    private final long maxBytes;
    private final Map<KeyBytes, Kept> unwritten = new HashMap<>();
    private final Map<Long, KeptRow> unwrittenPlaces = new HashMap<>();
    private long first;
    private long next;
    private long bytes;
    private volatile long oldestMillis;
    private volatile long dueMillis;
    private boolean hasChanged;

    /**
     * @param maxCount the maximum number of outcomes
     * @param maxBytes the maximum size of their rows, excluding what RocksDB has yet to compact
     */
    OutcomeQueue(Database database, Rows rows, long maxCount, long maxBytes) {
        this.database = database;
        this.rows = rows;
        this.bounds = rows.bounds.getBytes(StandardCharsets.US_ASCII);
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
        byte[] row = database.get(Family.META, bounds);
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
    void followClusterTime(Batch batch, long now) {
        since = now;
        unwritten.replaceAll((key, kept) -> new Kept(kept.number(), now, kept.digest(), kept.outcome()));
        unwrittenPlaces.replaceAll((number, place) -> new KeptRow(now, place.bytes(), place.key()));
        putBounds(batch);
    }

    /** Protects outcomes from eviction until they have this age. The queue may then exceed its limits. */
    void protectFor(long millis) {
        minAgeMillis = millis;
        findOldest();
    }

    /**
     * The outcome of a key, null when none is kept.
     *
     * @param now the cluster's time, or the store's clock before {@link #followClusterTime}; likewise in {@link #keep}
     */
    @Nullable Kept find(byte[] key, long now) {
        Kept kept = unwritten.get(new KeyBytes(key));
        if (kept == null) {
            byte[] row = database.get(Family.META, Meta.rowKey(rows.byKey, key));
            kept = row == null ? null : decode(row);
        }
        return kept == null || kept.number() < first || now - kept.millis() > MAX_AGE_MILLIS ? null : kept;
    }

    /** Whether a key has an outcome in the database, perhaps one that is too old. Any thread. */
    static boolean mayHave(Database database, byte[] key) {
        return database.get(Family.META, Meta.rowKey(Rows.KEYS.byKey, key)) != null;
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
    void keep(Batch batch, byte[] key, byte[] digest, byte[] outcome, long now) {
        Kept kept = new Kept(next++, now, digest, outcome);
        int version = since < 0 ? BY_STORE_CLOCK : VERSION;
        long size = since < 0 ? 0 : (long) ROWS_BYTES + key.length + digest.length;
        KeptRow place = new KeptRow(now, size + key.length + outcome.length, key);
        batch.put(
                Family.META,
                Meta.rowKey(rows.byKey, key),
                new ByteWriter(64 + outcome.length)
                        .unsignedByte(version)
                        .number(kept.number())
                        .number(now)
                        .bytes(digest)
                        .bytes(outcome)
                        .toBytes());
        batch.put(
                Family.META,
                Meta.rowKey(rows.byNumber, kept.number()),
                new ByteWriter(32 + key.length)
                        .unsignedByte(version)
                        .number(now)
                        .number(place.bytes())
                        .bytes(key)
                        .toBytes());
        unwritten.put(new KeyBytes(key), kept);
        unwrittenPlaces.put(kept.number(), place);
        bytes += place.bytes();
        // A large outcome may have to evict many small ones.
        long enough = since < 0 ? Long.MAX_VALUE : bytes - 2 * place.bytes();
        for (int evicted = 0; (evicted < EVICTIONS_PER_WRITE || bytes > enough) && evictOldest(batch, now); evicted++) {
            // the condition evicts one per iteration
        }
        putBounds(batch);
    }

    /** Deletes some of the outcomes that are too old, or exceed a limit. */
    void expire(Batch batch, long now) {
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
        batch.put(Family.META, bounds, (since < 0 ? row : row.number(since)).toBytes());
    }

    private boolean evictOldest(Batch batch, long now) {
        KeptRow oldest = first < next ? place(first) : null;
        if (oldest == null || now < due(oldest)) {
            return false;
        }
        Kept kept = find(oldest.key(), oldest.millis());
        if (kept != null && kept.number() == first) { // otherwise the key was reused
            batch.delete(Family.META, Meta.rowKey(rows.byKey, oldest.key()));
        }
        batch.delete(Family.META, Meta.rowKey(rows.byNumber, first));
        bytes -= oldest.bytes();
        first++;
        return true;
    }

    /** From when on the oldest outcome is evicted. */
    private long due(KeptRow oldest) {
        boolean isFull = next - first > maxCount || bytes > maxBytes;
        return oldest.millis() + (isFull ? minAgeMillis : MAX_AGE_MILLIS + 1);
    }

    private @Nullable KeptRow place(long number) {
        KeptRow place = unwrittenPlaces.get(number);
        if (place != null) {
            return place;
        }
        byte[] row = database.get(Family.META, Meta.rowKey(rows.byNumber, number));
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
    void written() {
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
        dueMillis = oldest == null ? Long.MAX_VALUE : due(oldest);
    }

    /** When the oldest outcome was stored, by the clock of {@link #find}; negative if there is none. Any thread. */
    long oldestMillis() {
        return oldestMillis;
    }

    /** From when on {@link #expire} deletes something; {@link Long#MAX_VALUE} if the queue is empty. Any thread. */
    long dueMillis() {
        return dueMillis;
    }
}
