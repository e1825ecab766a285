package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The clock by which records and leases expire: milliseconds that leaders have counted, from the last log entry that
 * carried a time. While anything has an expiry, the leader proposes such an entry every second. So the log also shows
 * when there was no leader and nothing could be renewed; what came due then gets a grace period. A leader that can append
 * but not commit leaves no such gap, and {@linkplain #afterStall reports} the stall itself.
 *
 * @param millis the time, 0 at first
 * @param term the term of the last entry with a time
 * @param leaderless the latest periods without a leader that could commit, oldest first. Those of stalls may overlap
 * @param leaderSince when the latest leader took over and thereby renewed leases and locks; 0 before
 *     {@link Level#LEASE_RENEWAL}
 */
public record ClusterTime(long millis, long term, List<LeaderlessTime> leaderless, long leaderSince) {
    public static final ClusterTime ZERO = new ClusterTime(0, 0, List.of(), 0);

    /** The grace period for what came due without a leader. A shorter TTL caps it. */
    private static final long GRACE_MILLIS = 5_000;

    /**
     * A leader that is silent for longer was frozen, or had no quorum. Its last entry may have waited for a quorum too,
     * so the leaderless period starts this much earlier.
     */
    public static final long MAX_SILENCE_MILLIS = 2_500;

    private static final int VERSION = 2;

    private static final int WITHOUT_LEADER = 1;

    /** A period without a leader: from shortly before one entry with a time until the next. */
    public record LeaderlessTime(long from, long to) {}

    /**
     * Returns the clock after another entry with a time. It never goes back.
     *
     * @param renews whether a new leader renews all leases and locks
     */
    public ClusterTime at(long entryMillis, long entryTerm, boolean renews) {
        long now = Math.max(millis, entryMillis);
        List<LeaderlessTime> recent = new ArrayList<>(leaderless);
        recent.removeIf(time -> time.to() + GRACE_MILLIS < now);
        if (entryTerm != term || now - millis > MAX_SILENCE_MILLIS) {
            long lastEnd = leaderless.isEmpty()
                    ? 0
                    : leaderless.get(leaderless.size() - 1).to();
            recent.add(new LeaderlessTime(Math.max(lastEnd, millis - MAX_SILENCE_MILLIS), now));
        }
        return new ClusterTime(now, entryTerm, List.copyOf(recent), renews && entryTerm != term ? now : leaderSince);
    }

    /**
     * Returns the clock once its latest entry has reported a stall. Further reports of the same stall extend its period.
     * On a disk that is always slow, each entry has a period of its own, so things still expire.
     *
     * @param since the time of the entry that the leader could not commit
     */
    public ClusterTime afterStall(long since) {
        LeaderlessTime stall = new LeaderlessTime(Math.max(0, since - MAX_SILENCE_MILLIS), millis);
        List<LeaderlessTime> recent = new ArrayList<>(leaderless);
        recent.removeIf(time -> time.from() >= stall.from());
        recent.add(stall);
        return new ClusterTime(millis, term, List.copyOf(recent), leaderSince);
    }

    /**
     * The effective expiry of a lease or a lock. Each new leader renews them all, as in etcd, so that no owner loses
     * one because it could not renew it. That needs no writes: it follows from {@link #leaderSince} and each TTL.
     */
    public ExpiryTime renewed(ExpiryTime stored) {
        long deadline = leaderSince + stored.ttlMillis();
        return leaderSince > 0 && deadline > stored.deadline() ? new ExpiryTime(stored.ttlMillis(), deadline) : stored;
    }

    /** Whether an expiry has passed, including any grace period. */
    public boolean hasExpired(ExpiryTime expiry) {
        return effectiveDeadline(expiry) < millis;
    }

    /** The deadline including any grace period, assuming no renewal and no loss of the leader. */
    public long effectiveDeadline(ExpiryTime expiry) {
        long deadline = expiry.deadline();
        for (LeaderlessTime time : leaderless) {
            if (time.from() <= expiry.deadline() && expiry.deadline() < time.to()) {
                deadline = time.to() + Math.min(GRACE_MILLIS, expiry.ttlMillis());
            }
        }
        return deadline;
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(32)
                .unsignedByte(leaderSince == 0 ? WITHOUT_LEADER : VERSION)
                .number(millis)
                .number(term)
                .count(leaderless.size());
        leaderless.forEach(time -> out.number(time.from()).number(time.to()));
        return (leaderSince == 0 ? out : out.number(leaderSince)).toBytes();
    }

    /**
     * Decodes a row.
     *
     * @param row null for a store that has not applied an entry with a time yet
     * @throws StoreException when the bytes are of a newer format or malformed
     */
    public static ClusterTime decode(byte @Nullable [] row) {
        if (row == null) {
            return ZERO;
        }
        ByteReader in = new ByteReader(row, "the cluster's time");
        int version = in.version(VERSION);
        long millis = in.counter();
        long term = in.counter();
        List<LeaderlessTime> leaderless =
                in.list(2 * Long.BYTES, one -> new LeaderlessTime(one.counter(), one.counter()));
        long leaderSince = version == WITHOUT_LEADER ? 0 : in.counter();
        in.end();
        return new ClusterTime(millis, term, leaderless, leaderSince);
    }
}
