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
 * The time by which records and leases end, in milliseconds that some leader has counted: what the last log entry said that had it. While
 * anything has an expiry, the leader has such an entry written every second. So the log also says when there was no leader, and nothing
 * could be renewed: what came due then stays a little longer.
 *
 * @param millis the time, 0 at first
 * @param term that of the last entry with a time
 * @param leaderless the latest times without a leader, oldest first
 * @param leaderSince when the latest leader began, as far as leases and locks are renewed by that; 0 before {@link
 *     Level#FOURTH_RELEASE}
 */
public record ClusterTime(long millis, long term, List<LeaderlessTime> leaderless, long leaderSince) {
    public static final ClusterTime ZERO = new ClusterTime(0, 0, List.of(), 0);

    /** How much longer something stays that came due without a leader, or as long as its own ttl if that is shorter. */
    private static final long GRACE_MILLIS = 5_000;

    /**
     * A leader that is silent for longer was frozen, or had no majority. What it wrote last may have waited for one too, so the time
     * without a leader begins as much earlier.
     */
    private static final long MAX_SILENCE_MILLIS = 2_500;

    private static final int VERSION = 2;

    private static final int WITHOUT_LEADER = 1;

    /** A time without a leader: from shortly before one entry with a time to the next. */
    public record LeaderlessTime(long from, long to) {}

    /**
     * The time when another entry says it; it never goes back.
     *
     * @param renews whether a leader that begins renews all leases and locks
     */
    public ClusterTime at(long entryMillis, long entryTerm, boolean renews) {
        long now = Math.max(millis, entryMillis);
        List<LeaderlessTime> recent = new ArrayList<>(leaderless);
        recent.removeIf(time -> time.to() + GRACE_MILLIS < now);
        if (entryTerm != term || now - millis > MAX_SILENCE_MILLIS) {
            long behindLast = leaderless.isEmpty()
                    ? 0
                    : leaderless.get(leaderless.size() - 1).to();
            recent.add(new LeaderlessTime(Math.max(behindLast, millis - MAX_SILENCE_MILLIS), now));
        }
        return new ClusterTime(now, entryTerm, List.copyOf(recent), renews && entryTerm != term ? now : leaderSince);
    }

    /**
     * The expiry of a lease or a lock as it is now. Each leader renews them all when it begins, as etcd's does, so that no owner loses one
     * because it could not renew it. Nothing is written for that: the latest such moment is known, and every ttl.
     */
    public ExpiryTime renewed(ExpiryTime stored) {
        long deadline = leaderSince + stored.ttlMillis();
        return leaderSince > 0 && deadline > stored.deadline() ? new ExpiryTime(stored.ttlMillis(), deadline) : stored;
    }

    /** Whether something has to end. */
    public boolean isOver(ExpiryTime expiry) {
        return end(expiry) < millis;
    }

    /** The last moment of something, if it is not renewed and the cluster keeps its leader. */
    public long end(ExpiryTime expiry) {
        for (LeaderlessTime time : leaderless) {
            if (time.from() <= expiry.deadline() && expiry.deadline() < time.to()) {
                return time.to() + Math.min(GRACE_MILLIS, expiry.ttlMillis());
            }
        }
        return expiry.deadline();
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
     * @param row null for a store in which nothing has ended by itself yet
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
