package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the outcomes of writes with an idempotency key, so that a retry is not applied, and gets the same response.
 *
 * <p>From {@link Level#LASTING_KEYS} on, no other write can evict a young key. So a key must take little space: a long
 * outcome is in a second queue, and its key has only the summary that a retry gets once that outcome is evicted.
 *
 * <p>The first request with a key is stored under its name. A request of another token that finds the name taken is stored under the name and
 * the request's digest, and leaves a row under the name and its token, so that this token cannot use the name again.
 *
 * <p>The apply thread uses it; any thread may ask for its times. These are as in {@link OutcomeQueue#find}.
 */
public final class KeptOutcomes {
    /** How long a key is kept at least. Clients stop retrying by themselves well before. */
    private static final long MIN_AGE_MILLIS = Duration.ofMinutes(10).toMillis();

    /**
     * How long the leader waits before it proposes a deletion that is due. That limits it to one entry a minute, and to
     * none while keyed writes do the deleting.
     */
    private static final long OVERDUE_MILLIS = Duration.ofMinutes(1).toMillis();

    /** The longest outcome that is stored with its key. Only those of transactions can be longer. */
    private static final int SHORT_BYTES = 128;

    private final OutcomeQueue keys;
    private final OutcomeQueue longOutcomes;
    private boolean areKeysLasting;

    /**
     * The result of an earlier write.
     *
     * @param key the key of its request
     */
    public record Kept(IdempotencyKey key, Outcome outcome) {}

    /**
     * @param level the cluster's level
     * @param maxCount the maximum number of outcomes in each queue
     * @param maxBytes the maximum size of each queue
     */
    public KeptOutcomes(Database database, int level, long maxCount, long maxBytes) {
        this.keys = new OutcomeQueue(database, OutcomeQueue.Rows.KEYS, maxCount, maxBytes);
        this.longOutcomes = new OutcomeQueue(database, OutcomeQueue.Rows.LONG_OUTCOMES, maxCount, maxBytes);
        follow(level);
    }

    /** Follows the cluster to a higher level, at this time of the cluster. */
    public void raiseLevel(Batch batch, int from, int to, long now) {
        if (from < Level.CLUSTER_TIME && to >= Level.CLUSTER_TIME) {
            keys.followClusterTime(batch, now);
        }
        if (from < Level.LASTING_KEYS && to >= Level.LASTING_KEYS) {
            longOutcomes.followClusterTime(batch, now);
        }
        follow(to);
    }

    private void follow(int level) {
        areKeysLasting = level >= Level.LASTING_KEYS;
        keys.protectFor(areKeysLasting ? MIN_AGE_MILLIS : 0);
    }

    /** The result of the same request, or else of a request with which this one must not share its name; null if none is kept. */
    public @Nullable Kept find(IdempotencyKey key, long now) {
        Kept first = find(key.value(), key, now);
        if (!key.hasToken() || (first != null && !key.isUnrelated(first.key()))) {
            return first;
        }
        Kept same = find(byRequest(key), key, now);
        return same != null ? same : find(byToken(key), key, now);
    }

    private @Nullable Kept find(byte[] name, IdempotencyKey key, long now) {
        OutcomeQueue.Kept kept = keys.find(name, now);
        if (kept == null) {
            return null;
        }
        Outcome outcome = decode(kept);
        OutcomeQueue.Kept whole = outcome instanceof Outcome.Evicted ? longOutcomes.find(name, now) : null;
        return new Kept(new IdempotencyKey(key.value(), kept.digest()), whole == null ? outcome : decode(whole));
    }

    private static byte[] byRequest(IdempotencyKey key) {
        return name(key, key.request());
    }

    private static byte[] byToken(IdempotencyKey key) {
        return name(key, key.token());
    }

    /** No client's name begins with a zero byte. */
    private static byte[] name(IdempotencyKey key, byte[] part) {
        return ByteBuffer.allocate(part.length + 2 + key.value().length)
                .put((byte) 0)
                .put((byte) part.length)
                .put(part)
                .put(key.value())
                .array();
    }

    private static Outcome decode(OutcomeQueue.Kept kept) {
        return OutcomeCodec.decode(ByteBuffer.wrap(kept.outcome())).get(0);
    }

    /** Whether a key has an outcome in the database, perhaps one that is too old. Any thread. */
    public static boolean mayHave(Database database, IdempotencyKey key) {
        return OutcomeQueue.mayHave(database, key.value())
                || (key.hasToken() && OutcomeQueue.mayHave(database, byRequest(key)));
    }

    /** About how many bytes of the store's files hold keys and outcomes. Any thread. */
    public static long tableBytes(Database database) {
        return OutcomeQueue.Rows.KEYS.tableBytes(database) + OutcomeQueue.Rows.LONG_OUTCOMES.tableBytes(database);
    }

    /** Stores an outcome, and evicts older ones that exceed a limit. */
    public void keep(Batch batch, IdempotencyKey key, Outcome outcome, long now) {
        byte[] name = key.value();
        if (key.hasToken() && keys.find(name, now) != null) {
            byte[] refusal = OutcomeCodec.encode(List.of(new Outcome.KeyReused(outcome.revision())));
            keys.keep(batch, byToken(key), key.digest(), refusal, now); // first, so that it never outlives the outcome
            name = byRequest(key);
        }
        byte[] encoded = OutcomeCodec.encode(List.of(outcome));
        if (areKeysLasting && encoded.length > SHORT_BYTES && outcome instanceof Outcome.Transacted done) {
            longOutcomes.keep(batch, name, key.digest(), encoded, now);
            encoded = OutcomeCodec.encode(List.of(new Outcome.Evicted(done.revision(), done.succeeded())));
        }
        keys.keep(batch, name, key.digest(), encoded, now);
    }

    /** Deletes some of the outcomes that are due. */
    public void expire(Batch batch, long now) {
        keys.expire(batch, now);
        longOutcomes.expire(batch, now);
    }

    /** Called once the batch is written to the database. */
    public void written() {
        keys.written();
        longOutcomes.written();
    }

    /** When the oldest key was stored; negative if there is none. Any thread. */
    public long oldestMillis() {
        return keys.oldestMillis();
    }

    /** Whether the leader should propose a command that calls {@link #expire}. Any thread. */
    public boolean isOverdue(long now) {
        return now - OVERDUE_MILLIS >= Math.min(keys.dueMillis(), longOutcomes.dueMillis());
    }
}
